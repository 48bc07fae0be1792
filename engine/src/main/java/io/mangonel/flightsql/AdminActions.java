package io.mangonel.flightsql;

import io.mangonel.scheduler.query.QueryService;
import io.mangonel.web.AdminApi;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.ActionType;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightProducer.StreamListener;
import org.apache.arrow.flight.Result;

/**
 * The Flight actions for operators. The body is a job id in UTF-8, or empty. The answer is the same
 * JSON as in the REST interface.
 */
public final class AdminActions {
  public static final String JOBS_LIST = "mangonel.jobs.list";
  public static final String JOBS_SHOW = "mangonel.jobs.show";
  public static final String JOBS_CANCEL = "mangonel.jobs.cancel";
  public static final String EXECUTORS_LIST = "mangonel.executors.list";
  public static final String SCHEDULERS_LIST = "mangonel.schedulers.list";
  public static final String ABOUT = "mangonel.about";
  public static final String KEYS_ROTATE = "mangonel.keys.rotate";

  /** The body with which {@link #JOBS_LIST} gives totals. Older schedulers ignore it. */
  public static final String BY_USER = "by-user";

  static final List<ActionType> TYPES =
      List.of(
          new ActionType(JOBS_LIST, "The newest jobs first, as JSON; body by-user: totals"),
          new ActionType(JOBS_SHOW, "One job with its stages, as JSON; body: job id"),
          new ActionType(JOBS_CANCEL, "Asks for the end of a job; body: job id"),
          new ActionType(EXECUTORS_LIST, "The executors, as JSON"),
          new ActionType(SCHEDULERS_LIST, "The schedulers, as JSON"),
          new ActionType(KEYS_ROTATE, "Replaces the keys that sign tokens; body: empty, or revoke"),
          new ActionType(ABOUT, "The scheduler's clock, as JSON"));

  private final QueryService queries;

  AdminActions(QueryService queries) {
    this.queries = queries;
  }

  static boolean knows(String type) {
    return TYPES.stream().anyMatch(known -> known.getType().equals(type));
  }

  void run(Action action, StreamListener<Result> listener) {
    var api = new AdminApi(queries.as(Caller.current().identity()));
    String body = new String(action.getBody(), StandardCharsets.UTF_8);
    String json =
        FlightCalls.value(
            switch (action.getType()) {
              case JOBS_LIST -> body.equals(BY_USER) ? api.users() : api.jobs();
              case JOBS_SHOW -> api.job(body);
              case JOBS_CANCEL -> api.cancel(body);
              case EXECUTORS_LIST -> api.executors();
              case SCHEDULERS_LIST -> api.schedulers();
              case KEYS_ROTATE -> api.rotateKeys(body);
              case ABOUT -> api.about();
              default ->
                  throw CallStatus.INVALID_ARGUMENT
                      .withDescription("unknown action " + action.getType())
                      .toRuntimeException();
            });
    listener.onNext(new Result(json.getBytes(StandardCharsets.UTF_8)));
  }
}
