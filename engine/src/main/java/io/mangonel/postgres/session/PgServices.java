package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgCatalog;
import io.mangonel.scheduler.query.QueryService;
import java.nio.file.Path;
import org.apache.arrow.memory.BufferAllocator;

/**
 * What all connections of a port share.
 *
 * @param directory the base of relative paths
 */
public record PgServices(
    QueryService queries, PgCatalog catalog, BufferAllocator allocator, Path directory) {}
