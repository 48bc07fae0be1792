package io.mangonel.rights.sql;

import com.google.common.base.Ascii;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Quota;
import io.mangonel.rights.Securable.Kind;
import io.mangonel.rights.sql.AccessStatement.Account;
import io.mangonel.rights.sql.AccessStatement.IfTaken;
import io.mangonel.rights.sql.AccessStatement.Right;
import io.mangonel.rights.sql.AccessStatement.Target;
import io.mangonel.rights.sql.AccessStatement.Topic;
import io.mangonel.rights.sql.AccessStatement.Who;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses the statements that DuckDB's parser does not know, or must not see. */
public final class AccessParser {
  private static final List<Privilege> GRANTABLE =
      List.of(
          Privilege.SELECT,
          Privilege.EXECUTE,
          Privilege.CREATE,
          Privilege.USAGE,
          Privilege.READ,
          Privilege.WRITE);

  private final TokenCursor in;
  private final String user;

  private AccessParser(String sql, String user) {
    this.in = new TokenCursor(sql);
    this.user = user;
  }

  /**
   * Returns empty for a statement of another kind.
   *
   * @param user whom CURRENT_USER means
   * @throws DeniedException if it is of this kind and malformed
   */
  public static Optional<AccessStatement> parse(String sql, String user) {
    var parser = new AccessParser(sql, user);
    Optional<AccessStatement> statement = Optional.ofNullable(parser.statement());
    statement.ifPresent(_ -> parser.in.end());
    return statement;
  }

  private @Nullable AccessStatement statement() {
    if (in.accept("CREATE")) {
      return create(in.accept("OR", "REPLACE"));
    }
    if (in.accept("ALTER")) {
      return alter();
    }
    if (in.accept("DROP")) {
      return drop();
    }
    if (in.accept("SHOW")) {
      return in.oneOf(List.of(Topic.values()))
          .filter(_ -> !in.sees("."))
          .map(topic ->
              new AccessStatement.Show(
                  topic,
                  (topic == Topic.GRANTS || topic == Topic.LIMITS) && in.accept("FOR")
                      ? who()
                      : null))
          .orElse(null);
    }
    boolean revoke = in.accept("REVOKE");
    return revoke || in.accept("GRANT") ? grant(revoke) : null;
  }

  private IfTaken ifTaken(boolean replace) {
    return replace
        ? IfTaken.REPLACE
        : in.accept("IF", "NOT", "EXISTS") ? IfTaken.KEEP : IfTaken.FAIL;
  }

  private @Nullable AccessStatement create(boolean replace) {
    if (in.sees("TEMPORARY", "SECRET") || in.sees("TEMP", "SECRET")) {
      throw new DeniedException(
          "secrets are always stored: leave out TEMPORARY, and use DROP SECRET later");
    }
    if (in.accept("SECRET") || in.accept("PERSISTENT", "SECRET")) {
      return SecretParser.parse(in, ifTaken(replace));
    }
    boolean mask = in.accept("MASK");
    if (mask || in.accept("POLICY")) {
      return policy(mask, ifTaken(replace));
    }
    boolean role = in.accept("ROLE");
    if (!role && !in.accept("USER")) {
      return null;
    }
    if (replace) {
      throw new DeniedException("users and roles cannot be replaced: use ALTER, or IF NOT EXISTS");
    }
    IfTaken ifTaken = ifTaken(false);
    String name = in.name();
    in.accept("WITH");
    if (role && (in.accept("NOLOGIN") || in.atEnd() || !in.contains("LOGIN"))) {
      return new AccessStatement.CreateRole(name, ifTaken);
    }
    return new AccessStatement.CreateUser(name, ifTaken, account(true));
  }

  private Account account(boolean creates) {
    Boolean admin = null;
    boolean setsPassword = false;
    String password = null;
    List<String> roles = List.of();
    while (!in.atEnd()) {
      if (in.accept("PASSWORD") || in.accept("ENCRYPTED", "PASSWORD")) {
        setsPassword = true;
        password = in.accept("NULL") ? null : in.string();
      } else if (in.sees("SUPERUSER") || in.sees("NOSUPERUSER")) {
        admin = in.name().equals("superuser");
      } else if (creates && in.accept("IN", "ROLE")) {
        roles = in.list(",", in::name);
      } else if (!in.accept("LOGIN")) {
        throw in.expected("PASSWORD, SUPERUSER or NOSUPERUSER");
      }
    }
    return new Account(admin, setsPassword, password, roles);
  }

  private AccessStatement policy(boolean mask, IfTaken ifTaken) {
    String name = in.name();
    in.expect("ON");
    Target view = target(Kind.VIEW, false);
    String column = "";
    if (mask) {
      in.expect("(");
      column = in.nameInDuckDb();
      in.expect(")");
    }
    in.accept("AS", "PERMISSIVE");
    if (!in.accept("FOR", "SELECT")) {
      in.accept("FOR", "ALL");
    }
    List<Who> to =
        in.accept("TO")
            ? in.list(",", this::who)
            : List.of(new Who(Grantee.Kind.ROLE, Grantee.PUBLIC.name()));
    List<Who> except = in.accept("EXCEPT") ? in.list(",", this::who) : List.of();
    in.expect("USING");
    return new AccessStatement.CreatePolicy(
        name, ifTaken, view, column, in.parenthesized(), to, except);
  }

  private @Nullable AccessStatement alter() {
    if (in.contains("RENAME")
        && !in.contains("OWNER", "TO")
        && (in.accept("VIEW") || in.accept("TABLE"))) {
      boolean ifExists = in.accept("IF", "EXISTS");
      Target view = target(Kind.VIEW, false);
      in.expect("RENAME", "TO");
      return new AccessStatement.RenameView(view, ifExists, in.nameInDuckDb());
    }
    if (in.accept("ROLE") || in.sees("USER")) {
      Who who = who();
      if (in.accept("RESET")) {
        return new AccessStatement.SetLimit(
            who, in.accept("ALL") ? List.of(Quota.Resource.values()) : List.of(resource()), null);
      }
      if (in.accept("SET")) {
        Quota.Resource resource = resource();
        if (!in.accept("TO")) {
          in.expect("=");
        }
        return new AccessStatement.SetLimit(
            who,
            List.of(resource),
            in.accept("DEFAULT") ? null : Long.valueOf(LimitValues.parse(resource, in.value())));
      }
      in.accept("WITH");
      return new AccessStatement.AlterUser(who.name(), account(false));
    }
    if (!in.contains("OWNER")) {
      return null;
    }
    Target object = target(kind(), false);
    in.expect("OWNER", "TO");
    return new AccessStatement.ChangeOwner(object, who());
  }

  private Quota.Resource resource() {
    List<Quota.Resource> all = List.of(Quota.Resource.values());
    return in.oneOf(all)
        .orElseThrow(() ->
            in.expected(
                all.stream()
                    .map(Quota.Resource::title)
                    .collect(Collectors.joining(", ", "one of ", ""))));
  }

  private @Nullable AccessStatement drop() {
    in.accept("PERSISTENT");
    if (Stream.of("USER", "ROLE", "SECRET", "POLICY", "MASK").noneMatch(in::sees)) {
      return null;
    }
    String kind = in.name();
    boolean ifExists = in.accept("IF", "EXISTS");
    String name = in.name();
    return switch (kind) {
      case "user" -> new AccessStatement.DropUser(name, ifExists);
      case "role" -> new AccessStatement.DropRole(name, ifExists);
      case "secret" -> new AccessStatement.DropSecret(name, ifExists);
      default -> {
        in.expect("ON");
        yield new AccessStatement.DropPolicy(
            name, kind.equals("mask"), ifExists, target(Kind.VIEW, false));
      }
    };
  }

  private AccessStatement grant(boolean revoke) {
    if (!in.contains("ON")) {
      return new AccessStatement.GrantRoles(revoke, in.list(",", in::name), grantees(revoke));
    }
    List<Right> rights = in.list(",", this::right);
    in.expect("ON");
    boolean content = in.accept("ALL", "TABLES", "IN", "SCHEMA");
    Kind kind = content ? Kind.SCHEMA : kind();
    return new AccessStatement.GrantRights(
        revoke, rights, in.list(",", () -> target(kind, content)), grantees(revoke));
  }

  private List<Who> grantees(boolean revoke) {
    in.expect(revoke ? "FROM" : "TO");
    List<Who> all = in.list(",", this::who);
    if (in.sees("WITH")) {
      throw new DeniedException(
          "rights cannot be passed on: only admins and an object's owner grant them");
    }
    return all;
  }

  private Right right() {
    Privilege privilege =
        in.accept("ALL", "PRIVILEGES") || in.accept("ALL")
            ? null
            : in.oneOf(GRANTABLE)
                .orElseThrow(
                    () -> in.expected("SELECT, EXECUTE, CREATE, USAGE, READ, WRITE or ALL"));
    if (!in.accept("(")) {
      return new Right(privilege, List.of());
    }
    List<String> columns = in.list(",", () -> Ascii.toLowerCase(in.nameInDuckDb()));
    in.expect(")");
    return new Right(privilege, columns);
  }

  private Kind kind() {
    // A schema or view may be named like a kind.
    if (in.seesSecond(".", ",", "TO", "FROM")) {
      return Kind.VIEW;
    }
    if (in.accept("MACRO") || in.accept("FUNCTION")) {
      return in.accept("TABLE") ? Kind.TABLE_MACRO : Kind.MACRO;
    }
    return in.accept("TABLE")
        ? Kind.VIEW
        : in.oneOf(
                List.of(Kind.DATABASE, Kind.SCHEMA, Kind.VIEW, Kind.TYPE, Kind.PATH, Kind.SECRET))
            .orElse(Kind.VIEW);
  }

  private Target target(Kind kind, boolean content) {
    return new Target(
        kind, kind == Kind.PATH ? List.of(in.string()) : in.list(".", in::name), content);
  }

  private Who who() {
    Grantee.Kind kind =
        in.oneOf(List.of(Grantee.Kind.USER, Grantee.Kind.ROLE, Grantee.Kind.GROUP)).orElse(null);
    return in.accept("CURRENT_USER") ? new Who(Grantee.Kind.USER, user) : new Who(kind, in.name());
  }
}
