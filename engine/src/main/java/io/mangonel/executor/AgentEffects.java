package io.mangonel.executor;

import io.mangonel.core.agent.AgentEffect;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.task.JobId;
import io.mangonel.executor.work.WorkDirectory;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the agent's effects. It runs on the loop's thread, so no effect may block. */
final class AgentEffects {
  private static final Logger LOG = LoggerFactory.getLogger(AgentEffects.class);

  private final Tasks tasks;
  private final AgentEndpoint endpoint;
  private final SchedulerLinks links;
  private final ShuffleDirectory shuffle;
  private final Consumer<JobId> jobOver;
  private final CountDownLatch drained = new CountDownLatch(1);

  AgentEffects(
      Tasks tasks,
      AgentEndpoint endpoint,
      SchedulerLinks links,
      WorkDirectory work,
      Consumer<JobId> jobOver) {
    this.tasks = tasks;
    this.endpoint = endpoint;
    this.links = links;
    this.shuffle = work.shuffle();
    this.jobOver = jobOver;
  }

  /** Performs effects in order, but answers calls last, so that an accepted task has its plan. */
  void perform(List<AgentEffect> effects) {
    effects.forEach(this::act);
    effects.forEach(this::answer);
  }

  private void act(AgentEffect effect) {
    switch (effect) {
      case AgentEffect.RunTask run -> tasks.start(run);
      case AgentEffect.InterruptTask interrupt -> tasks.interrupt(interrupt.attempt());
      case AgentEffect.RemoveJobData(JobId job) ->
          Thread.ofVirtual().name("delete").start(() -> delete(job));
      case AgentEffect.Send(var to, var message) -> links.send(to, message);
      case AgentEffect.AskJobs ask -> links.askJobs(ask);
      case AgentEffect.LookForSchedulers _ -> links.lookForSchedulers();
      case AgentEffect.Drained _ -> drained.countDown();
      case AgentEffect.Respond _, AgentEffect.AnswerOtherIncarnation _ -> {}
    }
  }

  private void answer(AgentEffect effect) {
    if (effect instanceof AgentEffect.Respond(long call, var response)) {
      if (response instanceof JobsAdopted inventory) {
        LOG.info(
            "adopted by a scheduler: {} jobs, {} tasks running, {} ended",
            inventory.jobs().size(),
            inventory.running().size(),
            inventory.ended().size());
      }
      endpoint.answer(call, effect);
    } else if (effect instanceof AgentEffect.AnswerOtherIncarnation(long call)) {
      endpoint.answer(call, effect);
    }
  }

  private void delete(JobId job) {
    jobOver.accept(job);
    if (shuffle.hasStaged(job)) {
      try {
        // A share that hangs would keep the carrier of a virtual thread from the heartbeats.
        Thread.ofPlatform().daemon().name("delete").start(() -> remove(job));
        return;
      } catch (OutOfMemoryError refused) {
        LOG.debug("no thread deletes the files of job {}", job, refused);
      }
    }
    remove(job);
  }

  private void remove(JobId job) {
    try {
      shuffle.removeJob(job);
    } catch (IOException failed) {
      LOG.warn("cannot delete the files of job {}: {}", job, failed.getMessage());
    }
  }

  /**
   * Waits until the agent has drained and said goodbye.
   *
   * @param goodbyeMs how long to wait for the last messages to the schedulers
   */
  boolean awaitDrained(long waitMs, long goodbyeMs) {
    try {
      boolean done = drained.await(waitMs, TimeUnit.MILLISECONDS);
      links.awaitGoodbyes(goodbyeMs);
      return done;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
