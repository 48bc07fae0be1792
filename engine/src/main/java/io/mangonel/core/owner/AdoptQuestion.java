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
 * The jobs whose inventory a new owner requests (rule T5).
 *
 * @param gone their former owners, sorted and without duplicates
 */
record AdoptQuestion(List<JobEpoch> jobs, List<Incarnation> gone) {
  AdoptQuestion {
    jobs = List.copyOf(jobs); // The messages to all executors share this copy.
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

  /** Merges two questions into one. */
  AdoptQuestion with(AdoptQuestion more) {
    return new AdoptQuestion(
        Stream.concat(jobs.stream(), more.jobs.stream()).distinct().toList(),
        Stream.concat(gone.stream(), more.gone.stream()).distinct().sorted().toList());
  }

  void encode(RecordWriter out) {
    out.list(jobs, (o, job) -> o.text(job.job().value()).number(job.epoch()));
    out.list(gone, (o, one) -> o.text(one.value()));
  }

  /** Gathers the questions of one round of events, so that each executor gets one message. */
  static final class Gathered {
    private final Map<ExecutorId, List<AdoptQuestion>> questions = new TreeMap<>();

    void add(ExecutorId id, AdoptQuestion question) {
      questions.computeIfAbsent(id, _ -> new ArrayList<>()).add(question);
    }

    /** Drains the questions. Executors that are asked the same share one merged question. */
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
