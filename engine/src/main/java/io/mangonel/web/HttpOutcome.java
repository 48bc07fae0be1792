package io.mangonel.web;

import io.mangonel.core.task.JobId;
import io.mangonel.identity.Identity;

/** What a request leads to: a reply that is ready, or a file that is made while it is sent. */
sealed interface HttpOutcome permits HttpReply, HttpOutcome.Download {
  /**
   * @param format {@code csv} or {@code parquet}
   */
  record Download(JobId job, String format, Identity asker) implements HttpOutcome {}
}
