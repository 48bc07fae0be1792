package io.mangonel.planner.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.table.TableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An Iceberg REST catalogue, as one identity sees it. It is thread-safe. */
public final class RestCatalog {
  private static final int NAMES_MAX = PlannerLimits.CATALOG_ROWS_MAX;
  private static final int PAGES_MAX = 1_000;
  private static final int LEVELS_MAX = 16;

  private final Attachment attachment;
  private final RestCalls calls;
  private final Map<String, String> config = new HashMap<>();

  RestCatalog(Attachment attachment, RestCalls calls) throws IOException {
    this.attachment = attachment;
    this.calls = calls;
    String warehouse = attachment.warehouse();
    JsonNode answer =
        calls.require(
            calls.get(
                "config"
                    + (warehouse.isEmpty() ? "" : "?warehouse=" + RestCalls.encoded(warehouse)),
                false),
            "the warehouse '" + warehouse + "'");
    config.putAll(LoadedTable.properties(answer.path("defaults")));
    config.putAll(LoadedTable.properties(answer.path("overrides")));
  }

  private String namespacesPath() {
    // Servers send the prefix as it stands in a path, but some leave this character as it is.
    String prefix = config.getOrDefault("prefix", "").replace("|", "%7C");
    return (prefix.isEmpty() ? "" : prefix + "/") + "namespaces";
  }

  private String encoded(List<String> levels) {
    // A server or proxy would resolve such a name to another path than the one whose right was
    // checked.
    if (levels.stream().anyMatch(level -> level.matches("\\.*"))) {
      throw new TableException("the name of a namespace or table cannot be empty or only dots");
    }
    return levels.stream()
        .map(RestCalls::encoded)
        .collect(Collectors.joining(config.getOrDefault("namespace-separator", "%1F")));
  }

  private String tablesPath(List<String> namespace) {
    return namespacesPath() + "/" + encoded(namespace) + "/tables";
  }

  /** Loads a table by its exact namespace and name. */
  public Optional<LoadedTable> load(List<String> namespace, String table, boolean withKeys)
      throws IOException {
    boolean vended = withKeys && attachment.vended();
    var response = calls.get(tablesPath(namespace) + "/" + encoded(List.of(table)), vended);
    List<String> name = Stream.concat(namespace.stream(), Stream.of(table)).toList();
    return response.status() == 404
        ? Optional.empty()
        : Optional.of(
            new LoadedTable(
                attachment, name, config, calls.require(response, String.join(".", name))));
  }

  /**
   * Loads a table whose name may be written in another case, and whose namespace has dots for
   * levels.
   */
  public LoadedTable find(String namespace, String table, boolean unique) throws IOException {
    Optional<LoadedTable> exact = load(List.of(namespace.split("\\.", -1)), table, true);
    // Grants ignore case, so one for this name could have been meant for its namesake.
    if (exact.isPresent() && !unique) {
      return exact.get();
    }
    List<Map.Entry<List<String>, String>> found = new ArrayList<>();
    for (List<String> levels :
        namespaces(name -> namespace.regionMatches(true, 0, name, 0, name.length()))) {
      if (String.join(".", levels).equalsIgnoreCase(namespace)) {
        for (String name : tables(levels).stream().filter(table::equalsIgnoreCase).toList()) {
          found.add(Map.entry(levels, name));
        }
      }
    }
    Optional<LoadedTable> chosen =
        exact.isEmpty() && found.size() == 1
            ? load(found.getFirst().getKey(), found.getFirst().getValue(), true)
            : exact;
    if (found.size() > 1 || chosen.isEmpty()) {
      throw new TableException(
          "the catalogue %s has %s %s.%s; SHOW ALL TABLES lists the names"
              .formatted(
                  attachment.name(),
                  found.size() < 2 ? "no table" : "several spellings of",
                  namespace,
                  table));
    }
    return chosen.get();
  }

  /**
   * Returns the namespaces of all levels that, like those above them, are wanted by their dotted
   * names.
   */
  public List<List<String>> namespaces(Predicate<String> wanted) throws IOException {
    List<List<String>> all = new ArrayList<>();
    List<List<String>> level = List.of(List.of());
    for (int depth = 0; !level.isEmpty(); depth++) {
      level =
          ParallelCalls.map(level, this::children).stream()
              .flatMap(List::stream)
              .filter(child -> wanted.test(String.join(".", child)))
              .toList();
      all.addAll(level);
      requireBounded(all.size() <= NAMES_MAX && depth <= LEVELS_MAX);
    }
    return all.stream().distinct().toList();
  }

  /** A catalogue with one level may ignore the parent, or refuse it. */
  private List<List<String>> children(List<String> parent) throws IOException {
    return pages(
            namespacesPath() + (parent.isEmpty() ? "" : "?parent=" + encoded(parent)),
            "namespaces",
            parent.isEmpty() ? List.of() : List.of(400, 403, 404))
        .stream()
        .map(levels -> levels.valueStream().map(JsonNode::asText).toList())
        .filter(
            child -> child.size() > parent.size() && child.subList(0, parent.size()).equals(parent))
        .toList();
  }

  /** Returns the tables of a namespace, or none if this identity may not list it. */
  public List<String> tables(List<String> namespace) throws IOException {
    return pages(tablesPath(namespace), "identifiers", List.of(403, 404)).stream()
        .map(table -> table.path("name").asText())
        .toList();
  }

  private List<JsonNode> pages(String path, String field, List<Integer> meanEmpty)
      throws IOException {
    List<JsonNode> all = new ArrayList<>();
    String next = "";
    for (int pages = 0; pages == 0 || !next.isEmpty(); pages++) {
      var response =
          calls.get(
              path
                  + (next.isEmpty()
                      ? ""
                      : (path.contains("?") ? "&" : "?") + "pageToken=" + RestCalls.encoded(next)),
              false);
      if (pages == 0 && meanEmpty.contains(response.status())) {
        break;
      }
      JsonNode page = calls.require(response, "a list of its names");
      page.path(field).forEach(all::add);
      next = page.path("next-page-token").asText("");
      requireBounded(all.size() <= NAMES_MAX && pages < PAGES_MAX);
    }
    return all;
  }

  private void requireBounded(boolean bounded) {
    if (!bounded) {
      throw new TableException(
          "the catalogue " + attachment.name() + " has too many names to be listed");
    }
  }
}
