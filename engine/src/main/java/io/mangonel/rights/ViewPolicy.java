package io.mangonel.rights;

import java.util.List;

/**
 * A row filter or a column mask of a view.
 *
 * @param column the masked column; empty for a row filter
 * @param expression SQL over the view's columns
 * @param except those to whom it does not apply, although they are among {@code to}
 */
public record ViewPolicy(
    Securable view,
    String name,
    String column,
    String expression,
    List<Grantee> to,
    List<Grantee> except) {
  public ViewPolicy {
    to = List.copyOf(to);
    except = List.copyOf(except);
  }

  public boolean isMask() {
    return !column.isEmpty();
  }

  ViewPolicy without(Grantee gone) {
    return new ViewPolicy(
        view,
        name,
        column,
        expression,
        to.stream().filter(each -> !each.equals(gone)).toList(),
        except.stream().filter(each -> !each.equals(gone)).toList());
  }
}
