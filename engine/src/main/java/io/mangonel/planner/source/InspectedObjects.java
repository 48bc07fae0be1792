package io.mangonel.planner.source;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.ShadowTables.Shadow;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/** What stands for the calls of {@code glob}, {@code parquet_metadata} and their kin with URLs. */
public final class InspectedObjects {
  private InspectedObjects() {}

  /** Returns a subquery with the rows of {@code glob} for these URLs. */
  public static String glob(DataDirectories directories, List<String> urls)
      throws RejectedException {
    ArrayNode names = JsonNodeFactory.instance.arrayNode();
    List<String> absolute = new ArrayList<>();
    for (String url : urls) {
      absolute.add(directories.absolute(url, "/"));
    }
    var objects = FileListing.objects(directories.stores(), absolute).iterator();
    for (String url : urls) {
      objects.next().forEach(object -> names.add(object.path()));
      FileListing.requireFew(url, names.size());
    }
    return "(SELECT unnest(system.main.from_json(%s, '[\"VARCHAR\"]')) AS file)"
        .formatted(Sql.literal(names.toString()));
  }

  /** Returns the table for a call that one task runs over copies. No object is opened for it. */
  static Shadow shadow(
      ShadowTables tables,
      PlanningConnection builder,
      FileCall call,
      List<FilePin> objects,
      Copies copies)
      throws IOException, SQLException {
    var example =
        new FileCall(
            call.function(),
            List.of(copies.of(objects.getFirst(), Copies.Extent.NAME)),
            call.options());
    String name = tables.createEmpty(builder, call, example.sql());
    var source =
        new TableSource(
            name,
            call.function(),
            call.options(),
            builder.describe(ShadowTables.qualified(name)),
            objects.stream().map(pin -> new TableSource.SourceFile(pin, List.of())).toList(),
            new TableSource.TableStatistics(objects.size(), new TreeMap<>()));
    return new Shadow(
        call,
        source,
        List.copyOf(objects),
        new ShadowTables.Reading(call, false, false, List.of(), null),
        "it calls " + call.function(),
        Set.of(),
        Set.of(),
        Sample.none(source.columns().size()));
  }
}
