package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.message.JobEpoch;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * What executors are asked about at a takeover (rule T5).
 *
 * @param gone schedulers that had the jobs before, each once, in order
 */
record AdoptQuestion(List<JobEpoch> jobs, List<Incarnation> gone) {
  AdoptQuestion {
    jobs = List.copyOf(jobs); // Once, and not for each executor that is asked.
    gone = List.copyOf(gone);
  }

  static AdoptQuestion about(Collection<Job> jobs) {
    return new AdoptQuestion(
        jobs.stream().map(job -> new JobEpoch(job.id, job.epoch)).toList(),
        jobs.stream()
            .flatMap(job -> Stream.ofNullable(job.ownerBefore))
            .distinct()
            .sorted()
            .toList());
  }

  /** Both in one message. */
  AdoptQuestion with(AdoptQuestion more) {
    return new AdoptQuestion(
        Stream.concat(jobs.stream(), more.jobs.stream()).distinct().toList(),
        Stream.concat(gone.stream(), more.gone.stream()).distinct().sorted().toList());
  }

  void encode(RecordWriter out) {
    out.list(jobs, (o, job) -> o.text(job.job().value()).number(job.epoch()));
    out.list(gone, (o, one) -> o.text(one.value()));
  }

  /** What executors are to be asked, once for all that these steps want to know. */
  static final class Gathered {
    private final Map<ExecutorId, List<AdoptQuestion>> questions = new TreeMap<>();

    void add(ExecutorId id, AdoptQuestion question) {
      questions.computeIfAbsent(id, _ -> new ArrayList<>()).add(question);
    }

    /** Drains them. Mostly all are asked the same, which is put together once. */
    void take(BiConsumer<ExecutorId, AdoptQuestion> ask) {
      List<AdoptQuestion> last = List.of();
      var whole = new AdoptQuestion(List.of(), List.of());
      for (var asked : questions.entrySet()) {
        if (!asked.getValue().equals(last)) {
          last = asked.getValue();
          whole = last.stream().reduce(AdoptQuestion::with).orElse(whole);
        }
        ask.accept(asked.getKey(), whole);
      }
      questions.clear();
    }
  }
}
