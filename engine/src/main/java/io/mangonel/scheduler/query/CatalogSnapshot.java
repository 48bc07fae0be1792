package io.mangonel.scheduler.query;

import io.mangonel.planner.names.Definitions;
import io.mangonel.rights.Access;
import java.util.function.Function;

/**
 * The definitions and rights of one moment.
 *
 * @param all includes the session's definitions, and those that the user must not see
 * @param describe describes a query as of that moment, in that session or in none
 */
public record CatalogSnapshot(
    Definitions all,
    Access access,
    Function<StatementRequest, Answer<Submission.Header>> describe) {}
