/**
 * What Iceberg and Delta tables share: filters on their files, and the SQL that reads their rows.
 */
@NullMarked
package io.mangonel.planner.table;

import org.jspecify.annotations.NullMarked;
