package io.mangonel.house;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Which package may import which, and that none is in a cycle. */
final class Layout {
  private static final List<String> SHELL =
      List.of(
          "core.*",
          "state.*",
          "planner.*",
          "catalog",
          "rights.*",
          "wire.*",
          "shuffle",
          "rows",
          "identity",
          "login",
          "audit",
          "tls",
          "input",
          "objectstore");

  /** A package, "x.*" with all below it, may import these; the longest name that fits counts. */
  private static final Map<String, List<String>> MAY_IMPORT =
      Map.ofEntries(
          Map.entry("core", List.of()),
          Map.entry("core.task", List.of("core")),
          Map.entry("core.graph", List.of("core", "core.task")),
          Map.entry("core.record", List.of("core", "core.task", "core.graph")),
          Map.entry("core.suspicion", List.of("core", "core.task")),
          Map.entry("core.upload", List.of()),
          Map.entry("core.space", List.of("core")),
          Map.entry("core.cancel", List.of("core", "core.task")),
          Map.entry(
              "core.owner",
              List.of(
                  "core",
                  "core.task",
                  "core.graph",
                  "core.record",
                  "core.message",
                  "core.space",
                  "core.cancel",
                  "core.suspicion")),
          Map.entry("core.message", List.of("core", "core.task", "core.record")),
          Map.entry("core.agent", List.of("core", "core.task", "core.record", "core.message")),
          Map.entry("state", List.of("core", "files")),
          Map.entry("state.etcd", List.of("core", "state")),
          Map.entry(
              "planner.*",
              List.of(
                  "planner.*",
                  "rights",
                  "core",
                  "core.task",
                  "core.graph",
                  "files.*",
                  "memory",
                  "input",
                  "objectstore")),
          Map.entry("rights.*", List.of("rights", "core", "objectstore", "planner.text")),
          Map.entry("catalog", List.of("rights", "core.*", "state", "planner.*")),
          Map.entry("identity", List.of("core", "state")),
          Map.entry("tls", List.of("wire")),
          Map.entry("audit", List.of("identity")),
          Map.entry("login", List.of("core", "state", "identity", "tls", "audit", "wire")),
          Map.entry("wire", List.of()),
          Map.entry("wire.server", List.of("wire", "wire.proto", "core.*")),
          Map.entry("wire.proto", List.of()),
          Map.entry(
              "wire.executor", List.of("wire", "wire.server", "wire.proto", "core.*", "files")),
          Map.entry("wire.peer", List.of("wire", "wire.server", "wire.proto", "core.*")),
          Map.entry("wire.scheduler", List.of("wire.*", "core.*", "files")),
          Map.entry("shuffle", List.of("core.*", "planner.*", "wire.*", "objectstore")),
          Map.entry("tpch", List.of("files")),
          Map.entry("input", List.of("files", "objectstore")),
          Map.entry("rows", List.of()),
          Map.entry("memory", List.of()),
          Map.entry("objectstore", List.of()),
          Map.entry("files", List.of("files.table")),
          Map.entry("files.table", List.of()),
          Map.entry("files.look", List.of("files", "files.table", "input", "objectstore")),
          Map.entry("scheduler.*", plus(SHELL, "scheduler.*", "files")),
          Map.entry(
              "executor",
              List.of(
                  "executor.*",
                  "core.*",
                  "tls",
                  "memory",
                  "planner.*",
                  "wire.*",
                  "shuffle",
                  "files",
                  "objectstore")),
          Map.entry(
              "executor.warmup",
              List.of(
                  "executor", "core.*", "planner.stage", "wire.*", "tls", "input", "objectstore")),
          Map.entry(
              "executor.task",
              List.of(
                  "executor.work",
                  "executor.write",
                  "memory",
                  "input",
                  "core",
                  "core.task",
                  "planner.*",
                  "wire",
                  "shuffle",
                  "objectstore",
                  "files")),
          Map.entry(
              "executor.write",
              List.of(
                  "core",
                  "core.task",
                  "core.upload",
                  "planner.stage",
                  "planner.source",
                  "shuffle",
                  "objectstore",
                  "files")),
          Map.entry(
              "executor.work", List.of("core", "core.agent", "core.task", "shuffle", "files")),
          Map.entry("flightsql.*", plus(SHELL, "flightsql.*", "scheduler.*", "web")),
          Map.entry("web.*", plus(SHELL, "web.*", "scheduler.*", "files")),
          Map.entry("postgres.*", plus(SHELL, "postgres.*", "scheduler.*")),
          Map.entry("client", List.of("planner.text", "wire")),
          Map.entry("planner.text", List.of()),
          Map.entry("cli.*", List.of("*")),
          Map.entry("workbench.*", List.of("*")),
          Map.entry("", List.of()));

  private Layout() {}

  private static List<String> plus(List<String> base, String... more) {
    List<String> all = new ArrayList<>(base);
    all.addAll(List.of(more));
    return all;
  }

  static List<String> directions(List<SourceFile> files) {
    List<String> violations = new ArrayList<>();
    for (SourceFile file : files) {
      if (!file.isMain()) {
        continue;
      }
      List<String> allowed = allowedFor(file.packageName());
      for (String imported : file.importedPackages()) {
        if (!imported.equals(file.packageName()) && !fitsAny(allowed, imported)) {
          violations.add(file.path() + ": " + file.packageName() + " may not import " + imported);
        }
      }
    }
    return violations;
  }

  private static List<String> allowedFor(String packageName) {
    return MAY_IMPORT.entrySet().stream()
        .filter(entry -> fits(entry.getKey(), packageName))
        .max(Comparator.comparingInt(entry -> entry.getKey().length()))
        .map(Map.Entry::getValue)
        .orElse(List.of());
  }

  private static boolean fitsAny(List<String> patterns, String packageName) {
    return patterns.stream().anyMatch(pattern -> fits(pattern, packageName));
  }

  private static boolean fits(String pattern, String packageName) {
    if (pattern.equals("*")) {
      return true;
    }
    if (!pattern.endsWith(".*")) {
      return pattern.equals(packageName);
    }
    String parent = pattern.substring(0, pattern.length() - 2);
    return packageName.equals(parent) || packageName.startsWith(parent + ".");
  }

  static List<String> unlistedPackages(List<SourceFile> files) {
    return files.stream()
        .filter(SourceFile::isMain)
        .map(SourceFile::packageName)
        .distinct()
        .filter(name -> MAY_IMPORT.keySet().stream().noneMatch(pattern -> fits(pattern, name)))
        .map(name -> name + " is a package the design does not name")
        .toList();
  }

  /** Packages that have sources in more than one module. */
  static List<String> splitPackages(List<SourceFile> files) {
    Map<String, Set<String>> modules = new TreeMap<>();
    for (SourceFile file : files) {
      if (file.isMain()) {
        String module = file.path().substring(0, file.path().lastIndexOf("/src/main/"));
        modules.computeIfAbsent(file.packageName(), _ -> new TreeSet<>()).add(module);
      }
    }
    return modules.entrySet().stream()
        .filter(entry -> entry.getValue().size() > 1)
        .map(entry -> "package " + entry.getKey() + " is in " + entry.getValue())
        .toList();
  }

  static List<String> nullMarked(List<SourceFile> files) {
    Set<String> marked = new TreeSet<>();
    Set<String> all = new TreeSet<>();
    for (SourceFile file : files) {
      all.add(file.packageName());
      if (file.isPackageInfo() && file.text().contains("@NullMarked")) {
        marked.add(file.packageName());
      }
    }
    all.removeAll(marked);
    return all.stream().map(name -> "package " + name + " is not @NullMarked").toList();
  }

  static List<String> cycles(List<SourceFile> files) {
    Map<String, Set<String>> imports = new TreeMap<>();
    for (SourceFile file : files) {
      if (file.isMain()) {
        imports
            .computeIfAbsent(file.packageName(), _ -> new TreeSet<>())
            .addAll(file.importedPackages());
      }
    }
    List<String> violations = new ArrayList<>();
    for (String start : imports.keySet()) {
      if (reaches(start, start, imports, new TreeSet<>())) {
        violations.add("package " + start + " imports itself through " + imports.get(start));
      }
    }
    return violations;
  }

  private static boolean reaches(
      String from, String target, Map<String, Set<String>> imports, Set<String> seen) {
    for (String next : imports.getOrDefault(from, Set.of())) {
      if (next.equals(from) || !seen.add(next)) {
        continue;
      }
      if (next.equals(target) || reaches(next, target, imports, seen)) {
        return true;
      }
    }
    return false;
  }
}
