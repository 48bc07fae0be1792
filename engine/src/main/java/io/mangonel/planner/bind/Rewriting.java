package io.mangonel.planner.bind;

import com.google.common.base.Ascii;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.database.Errors;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.FileReference;
import io.mangonel.planner.names.NeededDefinition;
import io.mangonel.planner.names.ParsedStatement;
import io.mangonel.planner.names.ParsedStatement.NestedQuery;
import io.mangonel.planner.names.ParsedStatement.Qualifier;
import io.mangonel.planner.names.Reference;
import io.mangonel.planner.names.TableName;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileCall;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.source.FileListing;
import io.mangonel.planner.source.InspectedObjects;
import io.mangonel.planner.source.NestedWrites;
import io.mangonel.planner.source.SerializedStatements;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.Asker;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The two texts a statement becomes: one for the planning database, in which files are tables, and
 * one for executors, in which paths are absolute.
 */
final class Rewriting {
  private static final Pattern ORDINALITY = Pattern.compile("(?i)\\s*WITH\\s+ORDINALITY\\b");

  private final DataDirectories directories;
  private final Workspace here;
  private final StatementContext context;
  private final ResolvedFiles files;
  private final ReaderSwitches switches;
  private final DefinitionSet definitions;
  private final List<String> retired;

  /** A statement that names a table twice reads one snapshot of it. */
  private final Map<FileCall, Shadow> resolved;

  private final Map<String, Shadow> used;
  private final Map<FileCall, String> reports;
  private final SeenVersions seen;
  private final Map<List<String>, String> globs;
  private final boolean looks;

  /**
   * Whether {@link ParsedStatement#loose} paths become the client's. A stored definition keeps what
   * an earlier version left relative, and a user with grants must write absolute ones.
   */
  private final boolean anchors;

  /** The calls whose files DuckDB may open as it binds, for lack of a shadow table. */
  private final Set<FileReference> unshadowed;

  /** The hidden columns that a text means, and that their shadow tables lack. */
  private final NavigableSet<String> lacking;

  /** Those of the macro whose body is rewritten. */
  private final Set<String> parameters;

  /** Those under which the text is parsed. A definition has its divisions decided. */
  private final SortedMap<String, String> settings;

  /** Null within a macro, where a name may be a parameter. */
  private final @Nullable ComputedPaths computed;

  Rewriting(
      DataDirectories directories,
      Workspace here,
      PlanningConnection connection,
      DefinitionSet definitions,
      StatementContext context,
      List<String> retired,
      SeenVersions seen) {
    this.resolved = new HashMap<>();
    this.unshadowed = new HashSet<>();
    this.lacking = new TreeSet<>();
    this.parameters = Set.of();
    this.used = new LinkedHashMap<>();
    this.anchors = context.access().asker().standing() != Asker.Standing.RESTRICTED;
    this.looks = SessionSettings.looksAtFiles(context.settings());
    this.directories = directories;
    this.here = here;
    this.context = context;
    this.reports = new HashMap<>();
    this.seen = seen;
    this.globs = new HashMap<>();
    this.computed = new ComputedPaths(here, connection, context);
    this.files = new ResolvedFiles(here, connection, retired);
    this.switches = new ReaderSwitches(here.database);
    this.settings = context.settings();
    this.definitions = definitions;
    this.retired = retired;
  }

  private Rewriting(Rewriting shared, NeededDefinition needed) {
    Definition definition = needed.definition();
    this.unshadowed = shared.unshadowed;
    this.lacking = shared.lacking;
    this.parameters = needed.parameters();
    this.directories = shared.directories;
    this.here = shared.here;
    this.context = shared.context;
    this.reports = shared.reports;
    this.seen = shared.seen;
    this.files = shared.files;
    this.switches = shared.switches;
    this.settings = SessionSettings.ofPrintedSql(shared.settings);
    this.definitions = shared.definitions;
    this.retired = shared.retired;
    this.resolved = shared.resolved;
    this.used = shared.used;
    this.globs = shared.globs;
    this.anchors = false;
    this.looks = shared.looks && definition.looksAtFiles();
    this.computed = definition.kind() == DefinitionKind.VIEW ? shared.computed : null;
  }

  /** Returns a rewriting for the body of a definition, which shares this one's tables. */
  Rewriting within(NeededDefinition definition) {
    return new Rewriting(this, definition);
  }

  /** Returns whether the texts so far have nothing replaced but their paths, for executors. */
  boolean keepsCalls() {
    return reports.isEmpty()
        && globs.isEmpty()
        && (computed == null || !computed.hasValues())
        && used.values().stream()
            .allMatch(shadow ->
                shadow.reading().asWritten()
                    && !FileListing.mayMeanStaged(shadow.call().patterns()));
  }

  /** Returns whether the texts so far read files that no table stands for. */
  boolean leavesFiles() {
    return !unshadowed.isEmpty();
  }

  /** Returns a column of the texts so far that only the files have, or null. */
  @Nullable String lackingColumn() {
    return lacking.isEmpty() ? null : lacking.first();
  }

  /** The tables that stand for the files of all statements rewritten so far. */
  List<Shadow> used() {
    return List.copyOf(used.values());
  }

  /** Returns the statement with its files replaced by tables of the planning database. */
  TextEdits forPlanning(String sql, ParsedStatement parsed, String workingDirectory)
      throws RejectedException, SQLException {
    return rewritten(sql, parsed, workingDirectory, Shadow::qualifiedName);
  }

  /** Returns the statement with absolute paths. It looks at no file. */
  TextEdits withAbsolutePaths(String sql, ParsedStatement parsed, String workingDirectory)
      throws RejectedException, SQLException {
    return rewritten(sql, parsed, workingDirectory, null);
  }

  /**
   * Returns the statement with absolute paths, and with the names of views for the files that
   * DuckDB cannot read as they are written. In the planning database these names mean the shadow
   * tables.
   *
   * @param logs whether files that may grow are read through views, too
   */
  TextEdits forExecutors(String sql, ParsedStatement parsed, String workingDirectory, boolean logs)
      throws RejectedException, SQLException {
    TextEdits edits =
        rewritten(
            sql,
            parsed,
            workingDirectory,
            shadow -> needsView(shadow, logs) ? Sql.identifier(shadow.source().name()) : "");
    if (!logs) {
      refuseOrdinality(edits);
    }
    return edits;
  }

  /** Only a call takes that clause, and not the view that stands in its place. */
  private static void refuseOrdinality(TextEdits edits) throws RejectedException {
    Matcher clause = ORDINALITY.matcher(edits.original());
    for (TextEdits.Edit edit : edits.edits()) {
      if (clause.region(edit.end(), edits.original().length()).lookingAt()) {
        throw new RejectedException(
            "objects, tables and corrected files take no WITH ORDINALITY: use row_number() OVER ()",
            new Range(edit.start(), edit.end()));
      }
    }
  }

  static boolean needsView(Shadow shadow, boolean logs) {
    return !shadow.reading().asWritten() || (logs && shadow.reading().logs());
  }

  /**
   * @param naming gives the name that replaces a table's files, or an empty text to keep them
   */
  private TextEdits rewritten(
      String sql,
      ParsedStatement parsed,
      String workingDirectory,
      @Nullable Function<Shadow, String> naming)
      throws RejectedException, SQLException {
    var edits = new TextEdits(sql);
    unqualify(edits, parsed);
    List<FileReference> references = new ArrayList<>(parsed.files());
    for (FileReference file : anchors ? parsed.loose() : List.<FileReference>of()) {
      if (file.call()) {
        anchor(edits, file, workingDirectory);
      } else if (!definitions.defines(file.patterns().getFirst())) {
        references.add(file);
      }
    }
    for (FileReference call : parsed.computed()) {
      leaveToDuckDb(call);
    }
    if (naming != null && computed != null) {
      for (FileReference call : computed.of(parsed, settings)) {
        if (ComputedPaths.isOurs(call)) {
          references.add(call);
        } else if (anchors) {
          anchor(edits, call, workingDirectory);
        }
      }
    }
    for (FileReference file : references) {
      if (isView(file)) {
        continue;
      }
      if (naming != null && file.function().equalsIgnoreCase(FileFormats.GLOB)) {
        edits.replace(file.start(), file.end(), glob(file));
        continue;
      }
      if (FileFormats.isOfTable(file.function())) {
        replaceTableCall(edits, file, workingDirectory, naming);
        continue;
      }
      List<String> patterns = absolute(file, workingDirectory);
      if (naming == null) {
        replacePaths(edits, file, patterns);
      } else {
        replaceReader(edits, file, patterns, naming);
      }
    }
    if (naming != null && !parsed.names().isEmpty()) {
      replaceAttached(edits, parsed, naming);
    }
    if (naming != null && executes(parsed)) {
      SerializedStatements.addChecks(edits);
    }
    for (NestedQuery query : parsed.queries()) {
      String text = rewritten(query.text(), query.parsed(), workingDirectory, naming).edited();
      edits.replace(query.start(), query.end(), Sql.literal(text));
    }
    return edits;
  }

  /**
   * Makes the paths of a call absolute, unless DuckDB would find the same files. They are part of
   * its answer.
   */
  private void anchor(TextEdits edits, FileReference call, String workingDirectory)
      throws RejectedException {
    boolean here = workingDirectory.equals(System.getProperty("user.dir"));
    var paths = new ArrayList<String>();
    for (String path : call.patterns()) {
      try {
        paths.add(
            here && !path.startsWith("/") ? path : directories.anchored(path, workingDirectory));
      } catch (RejectedException e) {
        throw at(call, e);
      }
    }
    replacePaths(edits, call, paths);
  }

  private void replaceReader(
      TextEdits edits, FileReference written, List<String> paths, Function<Shadow, String> naming)
      throws RejectedException, SQLException {
    Optional<String> options = ReaderOptions.alone(written.options(), parameters, context);
    if (options.isEmpty()
        && (context.settings().containsKey(SessionSettings.UNTRUSTED)
            || paths.stream().anyMatch(ObjectUrl::isUrl))) {
      throw new RejectedException(
          "here a reader's options cannot come from a macro: use constants or getvariable('name')",
          new Range(written.start(), written.end()));
    }
    if (options.isPresent() && FileFormats.canonicalFunction(written.function()).isPresent()) {
      var call = new FileCall(written.function(), paths, options.get());
      options = Optional.of(switches.plain(call, settings));
    }
    List<String> patterns = FileListing.belowDirectories(written.function(), paths);
    if (options.isEmpty()
        || (!patterns.equals(paths)
            && !new FileCall(written.function(), paths, options.get()).suitsDirectory())) {
      for (String pattern : patterns) {
        FileListing.requireReadable(pattern, directories);
      }
      leaveToDuckDb(written);
      replacePaths(edits, written, patterns);
      return;
    }
    FileReference file = written.withOptions(options.get());
    Shadow plain = resolve(file, patterns, "");
    if (naming.apply(plain).isEmpty()) {
      replacePaths(
          edits,
          file,
          looks && file.call()
              ? FileListing.withoutStaged(patterns, plain.source().pins())
              : patterns);
      return;
    }
    Shadow shadow = shadow(file, patterns, edits);
    boolean parquet = shadow.call().function().equals(FileFormats.PARQUET);
    file.hidden().hiding().stream()
        .filter(name -> (parquet || !name.startsWith("file_row")) && lacks(shadow, name))
        .filter(name -> !parameters.contains(name))
        .forEach(lacking::add);
    used.put(shadow.source().name(), shadow);
    String table = naming.apply(shadow);
    String alias = file.alias() ? "" : " AS " + Sql.identifier(file.defaultAlias());
    replaceApart(edits, file, file.argument() ? Sql.literal(table) : table + alias);
  }

  /** A name would become one with a word or a quoted name that it touches. */
  private static void replaceApart(TextEdits edits, FileReference file, String table) {
    String sql = edits.original();
    boolean ahead = file.start() > 0 && Character.isLetter(sql.charAt(file.start() - 1));
    boolean behind =
        file.end() < sql.length()
            && (sql.charAt(file.end()) == '"' || Character.isLetter(sql.charAt(file.end())));
    edits.replace(file.start(), file.end(), (ahead ? " " : "") + table + (behind ? " " : ""));
  }

  private void leaveToDuckDb(FileReference file) throws SQLException {
    unshadowed.add(file);
    here.tables.allowBuffers(
        new FileCall(file.function().toLowerCase(Locale.ROOT), file.patterns(), file.options()),
        PlannerLimits.TABLE_FILES_MAX);
  }

  private String glob(FileReference call) throws RejectedException {
    String rows = globs.get(call.patterns());
    if (rows == null) {
      try {
        rows = InspectedObjects.glob(directories, call.patterns());
      } catch (RejectedException e) {
        throw at(call, e);
      }
      globs.put(call.patterns(), rows);
    }
    return rows + (call.alias() ? "" : " AS \"glob\"");
  }

  /** Returns whether a statement runs a serialized one, for which its text gets a check. */
  static boolean executes(ParsedStatement parsed) {
    for (Reference function : parsed.functions()) {
      if (function.name().equals(NestedWrites.EXECUTING)) {
        return true;
      }
    }
    return false;
  }

  private void replaceTableCall(
      TextEdits edits,
      FileReference file,
      String workingDirectory,
      @Nullable Function<Shadow, String> naming)
      throws RejectedException, SQLException {
    var range = new Range(file.start(), file.end());
    if (file.patterns().size() > 1) {
      throw new RejectedException(file.function() + " reads one table, not a list", range);
    }
    List<String> attached = file.attachedName(context.definitions());
    List<String> table = attached.isEmpty() ? List.of(location(file, workingDirectory)) : attached;
    if (naming != null) {
      var call = new FileCall(file.function().toLowerCase(Locale.ROOT), table, file.options());
      replaceApart(
          edits, file, table(call, range, naming) + (file.alias() ? "" : " AS " + call.function()));
    } else if (attached.isEmpty()) {
      replacePaths(edits, file, table);
    }
  }

  private void replaceAttached(
      TextEdits edits, ParsedStatement parsed, Function<Shadow, String> naming)
      throws RejectedException, SQLException {
    List<Range> qualifiers = new ArrayList<>();
    Set<List<String>> unaliased = new HashSet<>();
    for (TableName name : parsed.names()) {
      if (context.definitions().attached(name.parts().getFirst()).isEmpty()) {
        continue;
      }
      String options = "";
      Range at = name.at();
      if (at != null) {
        options = TableOptions.ofClause(edits.original().substring(at.start(), at.end()));
        edits.replace(at.start(), at.end(), "");
      }
      String table =
          table(
              new FileCall(TableOpener.ICEBERG, TableName.inThreeParts(name.parts()), options),
              name.range(),
              naming);
      edits.replace(
          name.range().start(),
          name.range().end(),
          table + (name.alias() ? "" : " AS " + Sql.identifier(name.parts().getLast())));
      if (!name.alias() && unaliased.add(name.parts())) {
        List<Token> tokens = Tokens.of(edits.original());
        List<Range> own = name.qualifiers(tokens);
        // Without its qualifier, a column could be bound to the other relation.
        if (!own.isEmpty() && name.hasNamesake(parsed, tokens)) {
          throw new RejectedException(
              "the statement has another \""
                  + name.parts().getLast()
                  + "\": give this table an alias, and qualify its columns with that",
              name.range());
        }
        qualifiers.addAll(own);
      }
    }
    for (Range range : qualifiers) {
      if (edits.edits().stream()
          .noneMatch(edit -> edit.start() < range.end() && range.start() < edit.end())) {
        edits.replace(range.start(), range.end(), "");
      }
    }
  }

  /** Returns what stands for an Iceberg or Delta table, or for a report on its metadata. */
  private String table(FileCall call, Range range, Function<Shadow, String> naming)
      throws RejectedException, SQLException {
    TableOpener opener = here.opener.get();
    try {
      if (!call.function().endsWith("_scan")) {
        return "(" + reports.computeIfAbsent(call, _ -> opener.report(call, context, seen)) + ")";
      }
      Shadow shadow = resolved.get(call);
      if (shadow == null) {
        shadow = opener.shadows.resolve(call, opener.snapshot(call, context, seen), retired);
        resolved.put(call, shadow);
      }
      used.put(shadow.source().name(), shadow);
      return naming.apply(shadow);
    } catch (TableException unreadable) {
      throw new RejectedException(unreadable.getMessage(), range);
    }
  }

  private boolean isView(FileReference file) {
    return !file.call() && definitions.containsView(file.patterns().getFirst());
  }

  private void unqualify(TextEdits edits, ParsedStatement parsed) {
    for (Qualifier qualifier : parsed.qualifiers()) {
      String name = qualifier.ifTemporary();
      if (name != null && !definitions.hasTemporaryView(name)) {
        continue;
      }
      edits.replace(qualifier.range().start(), qualifier.range().end(), qualifier.replacement());
    }
  }

  private static void replacePaths(TextEdits edits, FileReference file, List<String> patterns) {
    if (patterns.equals(file.patterns())) {
      return;
    }
    if (file.call()) {
      edits.replace(file.pathsStart(), file.pathsEnd(), FileCall.list(patterns));
      return;
    }
    String pattern = patterns.getFirst();
    boolean keepAlias = !file.alias() && FileFormats.isGlob(pattern);
    String alias = keepAlias ? " AS " + Sql.identifier(file.defaultAlias()) : "";
    String path = file.quoted() ? Sql.identifier(pattern) : Sql.literal(pattern);
    edits.replace(file.start(), file.end(), path + alias);
  }

  private String location(FileReference table, String workingDirectory) throws RejectedException {
    try {
      return directories.absoluteName(table.patterns().getFirst(), workingDirectory);
    } catch (RejectedException e) {
      throw at(table, e);
    }
  }

  private List<String> absolute(FileReference file, String workingDirectory)
      throws RejectedException {
    var absolute = new ArrayList<String>();
    for (String pattern : file.patterns()) {
      try {
        absolute.add(directories.absolute(pattern, workingDirectory));
      } catch (RejectedException e) {
        throw at(file, e);
      }
    }
    return absolute;
  }

  /**
   * Neither a view nor a shadow table has hidden columns, so those that the statement names are
   * asked for by options.
   */
  private Shadow shadow(FileReference file, List<String> patterns, TextEdits edits)
      throws RejectedException, SQLException {
    Shadow shadow = resolve(file, patterns, "");

    List<String> hidden =
        file.hidden().names().stream()
            .filter(name -> takes(shadow.call(), name) && lacks(shadow, name))
            .toList();
    if (hidden.isEmpty()) {
      return shadow;
    }
    Shadow wider =
        resolve(
            file,
            patterns,
            hidden.stream().map(name -> ", " + name + " = true").collect(Collectors.joining()));
    // DuckDB puts them ahead of the partitions' columns.
    if (wider.source().columns().stream()
        .limit(file.hidden().renamed())
        .anyMatch(column -> hidden.contains(column.name()))) {
      return shadow;
    }
    for (int star : file.hidden().stars()) {
      edits.replace(star, star + 1, "* EXCLUDE (" + String.join(", ", hidden) + ")");
    }
    return wider;
  }

  static boolean lacks(Shadow table, String column) {
    return table.source().columns().stream()
        .noneMatch(own -> Ascii.equalsIgnoreCase(own.name(), column));
  }

  /** Returns whether a call can be given the option for a hidden column. */
  private static boolean takes(FileCall call, String option) {
    return !call.hasOption(option)
        && (call.function().equals(FileFormats.PARQUET)
            || (FileFormats.isText(call.function()) && option.equals("filename")));
  }

  private Shadow resolve(FileReference file, List<String> patterns, String moreOptions)
      throws RejectedException, SQLException {
    String function =
        FileFormats.canonicalFunction(file.function())
            .orElse(file.function().toLowerCase(Locale.ROOT));
    try {
      return files.get(
          new FileCall(
              function,
              patterns,
              file.options() + moreOptions,
              looks && FileFormats.isText(function)));
    } catch (RejectedException e) {
      throw at(file, e);
    } catch (SQLException e) {
      if (Errors.isFatal(e)) {
        throw e;
      }
      throw at(file, new RejectedException(Errors.firstPart(e)));
    }
  }

  private static RejectedException at(FileReference file, RejectedException error) {
    return new RejectedException(error.text(), new Range(file.start(), file.end()));
  }

  /** Makes the statement read these tables, without another look at their files. */
  void reuse(List<Shadow> known) {
    known.forEach(shadow -> resolved.put(shadow.call(), shadow));
    known.forEach(files::add);
  }

  /**
   * Looks at the Parquet files of a statement and its definitions side by side. Text files take
   * turns, because sniffing takes much memory.
   */
  void lookAhead(List<ParsedStatement> texts, String workingDirectory)
      throws RejectedException, SQLException {
    List<FileReference> all = texts.stream().flatMap(text -> text.files().stream()).toList();
    if (all.size() < 2) {
      return;
    }
    Set<FileCall> calls = new LinkedHashSet<>();
    try {
      for (FileReference file : all) {
        if (!isView(file)
            && ReaderOptions.areConstant(file.options())
            && FileFormats.canonicalFunction(file.function())
                .equals(Optional.of(FileFormats.PARQUET))) {
          List<String> patterns =
              FileListing.belowDirectories(FileFormats.PARQUET, absolute(file, workingDirectory));
          if (!patterns.isEmpty()) {
            String options =
                switches.plain(
                    new FileCall(FileFormats.PARQUET, patterns, file.options()), settings);
            calls.add(new FileCall(FileFormats.PARQUET, patterns, options, false));
          }
        }
      }
    } catch (RejectedException reportedInItsText) {
      return;
    }
    files.ahead(calls);
  }
}
