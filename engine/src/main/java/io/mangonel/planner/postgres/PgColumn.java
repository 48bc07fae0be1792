package io.mangonel.planner.postgres;

/** A column as PostgreSQL's clients see it. */
public record PgColumn(String name, PgType type) {}
