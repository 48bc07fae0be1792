package io.mangonel.planner.guard;

import io.mangonel.planner.bind.Inspection;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.names.CatalogNames;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.names.FileReference;
import io.mangonel.planner.names.ParsedStatement;
import io.mangonel.planner.names.Reference;
import io.mangonel.planner.names.TableName;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.source.ListingGuard;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Securable;
import io.mangonel.rights.ViewRestriction;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows one statement through its views and macros down to the files, and throws {@link
 * DeniedException} at the first missing right. A view reads as its owner, and a macro as its
 * caller. A name that is not positively known is refused to all but admins.
 */
final class ReadCheck {
  private static final Pattern WORD = Pattern.compile("\\w+");

  /** With these characters a name could mean a file, a shadow table or a version of a view. */
  static final Pattern FILE_LIKE = Pattern.compile("[./\\\\#]");

  private final Inspection inspection;
  private final LruCache<String, TextUses> cache;
  private final Privileges user;
  private final NameLookup session;
  private final FileRights files;
  private final ReachedDefinitions reached = new ReachedDefinitions();
  private final Namesakes namesakes = new Namesakes();
  private final Set<List<Object>> expanded = new HashSet<>();
  private boolean concealed;
  private boolean question;
  private boolean untrusted;
  private boolean mistyped;
  private boolean readsStatistics;

  /**
   * Where a text stands.
   *
   * @param home the schema of its macro, in which DuckDB looks up its names once more
   * @param directory the base of relative paths; null where they would not be rewritten
   * @param holder the view whose query it is, or null
   * @param counts whether this reader decides what is seen of views; if not, only rights are
   *     checked
   */
  private record Site(
      Privileges reader,
      NameLookup names,
      String home,
      @Nullable String directory,
      @Nullable ViewVersion holder,
      boolean counts) {
    Site nested() {
      return new Site(reader, names, home, null, null, counts);
    }
  }

  ReadCheck(
      Inspection inspection,
      LruCache<String, TextUses> cache,
      Privileges user,
      NameLookup session) {
    this.inspection = inspection;
    this.cache = cache;
    this.user = user;
    this.session = session;
    this.files = new FileRights(inspection);
  }

  FileRights files() {
    return files;
  }

  Permit permit() throws RejectedException, SQLException {
    if (concealed && readsStatistics) {
      throw DeniedException.because(
          "give bitstring_agg a minimum and a maximum, because it would take them from hidden rows");
    }
    Definitions permitted = reached.permitted(session.definitions(), session.schema());
    namesakes.requireUnmistakable(permitted, inspection);
    if (mistyped && user.isAdmin()) {
      // The binder's error suggests one of the views that it has.
      permitted =
          permitted.and(
              session.definitions().stream()
                  .filter(each ->
                      each.kind() == DefinitionKind.VIEW
                          && !each.temporary()
                          && !reached.views.containsKey(each))
                  .toList());
    }
    return new Permit(
        permitted,
        files.secrets(),
        concealed,
        question,
        untrusted || !user.isAdmin(),
        files.tableReaders());
  }

  /** Checks a statement that gives rows, which may be one about the catalogue. */
  void query(String sql, String directory) throws RejectedException, SQLException {
    question = inspection.asksCatalog(sql, session.definitions(), session.schema());
    text(sql, session.schema(), directory);
  }

  /**
   * Checks a text of the statement's own user.
   *
   * @param directory null for a text that DuckDB gets as it is, without views and macros
   */
  void text(String sql, String home, @Nullable String directory)
      throws RejectedException, SQLException {
    if (directory != null) {
      namesakes.noteText(sql, session.schema());
      namesakes.noteText(sql, home);
    }
    check(sql, new Site(user, session, home, directory, null, true));
  }

  /** A variable is set while its connection still sees the names of another statement. */
  void variable(String value) throws RejectedException, SQLException {
    String sql = "SELECT " + value;
    TextUses uses = uses(sql);
    if (uses.doubt != null || !uses.tables.isEmpty() || !uses.functions.isEmpty()) {
      throw DeniedException.because("a variable that is sent with a statement must be a constant");
    }
    requireUnderstood(sql, uses);
  }

  private TextUses uses(String sql) throws RejectedException, SQLException {
    TextUses uses = cache.get(sql).orElse(null);
    if (uses == null) {
      uses = new TextUses(sql, inspection.tree(sql));
      if (sql.length() <= PlannerLimits.CACHED_SQL_CHARACTERS_MAX) {
        cache.put(sql, uses);
      }
    }
    return uses;
  }

  private void check(String sql, Site site) throws RejectedException, SQLException {
    ParsedStatement parsed = inspection.parse(sql);
    if (parsed.error() != null) {
      throw new RejectedException(
          site.holder == null
              ? ErrorText.of(parsed.error(), sql, parsed.errorRange())
              : parsed.error());
    }
    TextUses uses = uses(sql);
    if (!site.reader.isAdmin()) {
      requireUnderstood(sql, uses);
    } else if (uses.doubt != null) {
      for (Reference name :
          Stream.concat(parsed.tables().stream(), parsed.functions().stream()).toList()) {
        List<String> path =
            name.schema().isEmpty() ? List.of(name.name()) : List.of(name.schema(), name.name());
        table(new TextUses.Table(path), site);
        function(path, site);
      }
    }
    for (TextUses.Table table : uses.tables) {
      table(table, site);
    }
    for (TextUses.Call call : uses.calls) {
      call(call, site);
    }
    for (List<String> function : uses.functions) {
      function(function, site);
    }
    uses.types.forEach(type -> type(type, site));
    paths(sql, uses, parsed, site);
    for (ParsedStatement.NestedQuery query : parsed.queries()) {
      // The binder also prepares a text that is only a part of the argument.
      if (uses.calls.stream()
          .noneMatch(
              call -> call.name().equals("query") && List.of(query.text()).equals(call.texts()))) {
        check(query.text(), site.nested());
      }
    }
  }

  private void requireUnderstood(String sql, TextUses uses) {
    untrusted = true;
    readsStatistics |= uses.readsStatistics;
    TokenCheck.requireUnambiguous(sql);
    if (uses.listsCatalog && !question) {
      throw DeniedException.because("only a statement of its own can read the catalogue");
    }
    if (uses.doubt != null) {
      throw DeniedException.because("only an admin may run this statement, because " + uses.doubt);
    }
    for (String common : uses.commons) {
      if (FILE_LIKE.matcher(common).find()
          || (!question && CatalogNames.isTable(new Reference("", common)))) {
        throw DeniedException.because("\"" + common + "\" could mean a file or a table: rename it");
      }
    }
    reached.commons.addAll(uses.commons);
    // The databases of other statements are attached to the same DuckDB.
    if (Stream.concat(uses.functions.stream(), uses.types.stream())
        .anyMatch(
            path -> path.size() > 1 && TextUses.folded(path.getFirst()).startsWith("mangonel_"))) {
      throw DeniedException.because("names that begin with mangonel_ are reserved");
    }
  }

  private List<Definition> find(List<String> path, DefinitionKind kind, Site site) {
    List<Definition> found =
        Stream.concat(
                reached.find(site.names, path, kind).stream(),
                site.names.in(site.home).find(path, kind).stream())
            .distinct()
            .toList();
    if (!site.reader.isAdmin() && kind != DefinitionKind.TYPE) {
      found.forEach(meant -> namesakes.noteUse(path, meant));
    }
    return found;
  }

  private void table(TextUses.Table table, Site site) throws RejectedException, SQLException {
    List<String> path = table.path();
    if (attached(path, site)) {
      return;
    }
    List<Definition> views = find(path, DefinitionKind.VIEW, site);
    for (Definition view : views) {
      view(view, table, site);
    }
    mistyped |=
        views.isEmpty()
            && table.start() >= 0
            && path.size() < 3
            && !isFile(path)
            && !site.names.shared();
    if (!views.isEmpty() || site.reader.isAdmin() || isFile(path)) {
      return;
    }
    // DuckDB joins the parts of an unknown name, and reads a file of that name.
    boolean words =
        path.stream().allMatch(WORD.asMatchPredicate())
            && FileFormats.functionOf(String.join(".", path)).isEmpty();
    boolean ofCatalog =
        CatalogNames.isTable(
            new Reference(path.size() > 1 ? path.get(path.size() - 2) : "", path.getLast()));
    if (!words || !(ofCatalog ? question : table.mayBeOther())) {
      throw new RejectedException(
          ofCatalog
              ? "only a statement of its own can read the catalogue"
              : Inspection.unknownTable(
                  String.join(".", path), VisibleCatalog.of(session.definitions(), user)));
    }
  }

  /** Checks a table of an attached catalogue, and returns false for any other name. */
  private boolean attached(List<String> path, Site site) {
    if (path.size() < 3
        || session.definitions().attached(path.getFirst()).isEmpty()
        || (question && CatalogNames.isTable(new Reference(path.get(1), "")))) {
      return false;
    }
    if (path.stream().anyMatch(part -> part.contains("/") || part.contains("\\"))) {
      site.reader.requireAdmin("read a table whose name could be a path");
    }
    site.reader.require(
        Privilege.SELECT, new Securable(Securable.Kind.VIEW, TableName.inThreeParts(path)));
    files.noteTable(TableName.inThreeParts(path), site.reader);
    return true;
  }

  private void type(List<String> path, Site site) {
    for (Definition type : find(path, DefinitionKind.TYPE, site)) {
      if (VisibleCatalog.of(List.of(type), site.reader).isEmpty()) {
        throw site.reader.lacks(Privilege.USAGE, Securable.schema(type.schema()));
      }
    }
  }

  private static boolean isFile(List<String> path) {
    return path.size() == 1 && FileFormats.functionOf(path.getFirst()).isPresent();
  }

  private void view(Definition view, TextUses.Table table, Site site)
      throws RejectedException, SQLException {
    Securable object = NameLookup.securable(view);
    ViewRestriction restriction =
        view.temporary() ? ViewRestriction.NONE : site.reader.restriction(object);
    if (!site.counts) {
      return;
    }
    Map<ViewRestriction, ViewVersion> versions =
        reached.views.computeIfAbsent(view, _ -> new LinkedHashMap<>());
    boolean known = versions.containsKey(restriction);
    ViewVersion version =
        versions.computeIfAbsent(restriction, _ -> new ViewVersion(view, restriction));
    if (site.holder != null && table.start() >= 0 && !view.temporary()) {
      site.holder.reads.put(table, version);
    } else {
      version.keepsName = true;
    }
    if (known) {
      return;
    }
    if (view.temporary()) {
      check(version.query, new Site(user, session, view.schema(), "/", null, true));
      return;
    }
    try {
      check(
          version.query,
          new Site(
              user.ofOwner(object),
              new NameLookup(session.definitions(), view.schema(), true),
              view.schema(),
              "/",
              version,
              true));
    } catch (DeniedException refused) {
      throw new DeniedException(refused.text() + ", for " + object);
    }
    if (!user.owns(object)) {
      var whole = uses(new ViewVersion(view, ViewRestriction.NONE).query);
      version.secure = !whole.keepsRows || !restriction.filters().isEmpty();
      concealed |= !whole.keepsAll || !restriction.equals(ViewRestriction.NONE);
    }
  }

  private void call(TextUses.Call call, Site site) throws RejectedException, SQLException {
    String name = call.name();
    if (FileFormats.isOfTable(name)) {
      return; // DuckDB has no such function, so it reads only what the binder opens.
    }
    if (site.reader.isAdmin() && mayTakeTable(call, site)) {
      for (List<String> mention : call.mentions()) {
        table(new TextUses.Table(mention), site);
      }
    }
    boolean reads =
        AllowedFunctions.readsFiles(name) || name.equals("query") || name.equals("query_table");
    List<String> texts = call.texts();
    if (reads && texts != null) {
      for (String text : texts) {
        if (ListingGuard.lists(name) && FileRights.isAbsolute(text)) {
          files.requireListable(site.reader, text);
        } else if (name.equals("query")) {
          check(text, site.nested());
        } else if (name.equals("query_table") && !site.reader.isAdmin()) {
          if (!text.matches("\\w++(?:\\.\\w++)*+") || call.mentions().size() > texts.size()) {
            throw DeniedException.because("query_table takes only the plain names of views");
          }
          table(new TextUses.Table(List.of(text.split("\\.", -1))), site);
        }
      }
    } else if (reads) {
      site.reader.requireAdmin(
          "compute the argument of "
              + name
              + ", because its files are not known before it runs: write it as a string");
    } else if (!AllowedFunctions.computes(name)
        && !(question && (CatalogNames.isTableFunction(name) || name.matches("_?pg_\\w+")))
        && find(call.path(), DefinitionKind.TABLE_MACRO, site).isEmpty()) {
      site.reader.requireAdmin(
          "call " + name + ", which is neither a macro nor an allowed table function");
    }
  }

  /** Other functions take a text or a column for what it is, although a view has its name. */
  private boolean mayTakeTable(TextUses.Call call, Site site)
      throws RejectedException, SQLException {
    List<Definition> macros = find(call.path(), DefinitionKind.TABLE_MACRO, site);
    if (macros.isEmpty()) {
      return !AllowedFunctions.readsFiles(call.name()) && !AllowedFunctions.computes(call.name());
    }
    for (Definition macro : macros) {
      if (inspection.mayTakeTable(macro, session.definitions(), site.names.schema())) {
        return true;
      }
    }
    return false;
  }

  private void function(List<String> path, Site site) throws RejectedException, SQLException {
    String name = TextUses.folded(path.getLast());
    if (AllowedFunctions.reveals(name) || (!question && AllowedFunctions.readsCatalog(name))) {
      site.reader.requireAdmin("call " + name);
    }
    // A policy is checked as its view's owner, but is about the statement's user.
    if (!question && !user.isAdmin() && find(path, DefinitionKind.MACRO, site).isEmpty()) {
      UserMacros.requireNoConstant(path);
    }
    for (DefinitionKind kind : List.of(DefinitionKind.MACRO, DefinitionKind.TABLE_MACRO)) {
      List<Definition> found = find(path, kind, site);
      found.forEach(macro -> requireNoMethod(path, macro, site));
      // The first part of x.f() may be a column.
      for (Definition macro : found.isEmpty() ? find(List.of(path.getLast()), kind, site) : found) {
        macro(macro, site);
      }
    }
  }

  /** Whoever creates a schema x must not take over the call x.f() on a column of another's view. */
  private void requireNoMethod(List<String> path, Definition macro, Site site) {
    if (path.size() == 1 || macro.kind() != DefinitionKind.MACRO || !site.names.shared()) {
      return;
    }
    Privileges owner = user.ofOwner(NameLookup.securable(macro));
    if (!owner.isAdmin()
        && !site.reader.includes(owner.self())
        && site.names
            .find(List.of(macro.name()), macro.kind())
            .filter(other -> !other.equals(macro))
            .isPresent()) {
      throw DeniedException.because(String.join(".", path) + " could mean two macros: rename one");
    }
  }

  private void macro(Definition macro, Site site) throws RejectedException, SQLException {
    expand(macro, site.reader, site, site.counts);
    Privileges owner = user.ofOwner(NameLookup.securable(macro));
    if (!macro.temporary() && !owner.isAdmin()) {
      // Whoever may replace a macro must not gain the rights of its callers.
      expand(macro, owner, site, site.counts && site.names.shared());
    }
  }

  private void expand(Definition macro, Privileges reader, Site caller, boolean counts)
      throws RejectedException, SQLException {
    if (!macro.temporary()) {
      reader.require(Privilege.EXECUTE, NameLookup.securable(macro));
    }
    reached.macros.add(macro);
    if (expanded.add(
        List.of(macro, reader.self(), caller.names.schema(), caller.names.shared(), counts))) {
      for (String body : bodies(macro.createSql())) {
        check(body, new Site(reader, caller.names, macro.schema(), "/", null, counts));
        if (!reader.isAdmin()) {
          TokenCheck.requireNoParameter(uses(body).options, macro.createSql());
        }
      }
    }
  }

  /** Returns the bodies of a CREATE MACRO as queries. */
  static List<String> bodies(String sql) {
    var head = (StatementHead.CreateMacro) StatementHead.of(sql);
    return head.bodies().stream()
        .map(body -> (head.table() ? "" : "SELECT ") + sql.substring(body.start(), body.end()))
        .toList();
  }

  /** Checks the paths that the binder opens, and those that DuckDB finds in the rewritten text. */
  private void paths(String sql, TextUses uses, ParsedStatement parsed, Site site)
      throws RejectedException, SQLException {
    String directory = site.directory;
    boolean admin = site.reader.isAdmin();
    parsed.names().forEach(name -> attached(name.parts(), site));
    for (FileReference call : parsed.computed()) {
      // An unbound parameter is only ever prepared.
      if (FileFormats.isOfTable(call.function())
          && !call.patterns().getFirst().matches("\\$\\d+")) {
        site.reader.requireAdmin(
            "compute the path of " + call.function() + ": write it as a string");
      }
    }
    for (FileReference file : parsed.files()) {
      if (attached(file.attachedName(session.definitions()), site)) {
        continue;
      }
      for (String pattern : file.patterns()) {
        if (!admin && directory == null) {
          requireAbsolute(pattern);
        }
        if (FileFormats.isOfTable(file.function())) {
          files.requireTable(site.reader, pattern, Objects.requireNonNullElse(directory, "/"));
        } else {
          files.requireRead(site.reader, pattern, Objects.requireNonNullElse(directory, "/"));
        }
      }
    }
    boolean rewritten =
        !admin && directory != null && !written(uses).allMatch(FileRights::isAbsolute);
    for (String path :
        written(
                rewritten
                    ? uses(
                        inspection.withAbsolutePaths(
                            sql, session.definitions(), Objects.requireNonNull(directory)))
                    : uses)
            .toList()) {
      if (!admin) {
        requireAbsolute(path);
      }
      files.requireRead(site.reader, path, "/");
    }
  }

  private static void requireAbsolute(String path) {
    if (!FileRights.isAbsolute(path)) {
      throw DeniedException.because("write '" + path + "' as an absolute path without .. here");
    }
  }

  private static Stream<String> written(TextUses uses) {
    return Stream.concat(
        uses.tables.stream()
            .map(TextUses.Table::path)
            .filter(ReadCheck::isFile)
            .map(List::getFirst),
        uses.calls.stream()
            .filter(call ->
                AllowedFunctions.readsFiles(call.name()) && !FileFormats.isOfTable(call.name()))
            .flatMap(call -> Objects.requireNonNullElse(call.texts(), List.<String>of()).stream()));
  }
}
