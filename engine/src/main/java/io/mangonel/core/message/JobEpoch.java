package io.mangonel.core.message;

import io.mangonel.core.task.JobId;

/** A job and one of its epochs. The epoch grows each time the job is claimed. */
public record JobEpoch(JobId job, long epoch) {}
