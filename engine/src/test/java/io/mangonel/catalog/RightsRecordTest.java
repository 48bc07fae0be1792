package io.mangonel.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule D14. */
final class RightsRecordTest {
  private static final Securable VIEW = Securable.defined(DefinitionKind.VIEW, "main", "v");
  private static final Grant GRANT = new Grant(Grantee.PUBLIC, Privilege.SELECT, VIEW);

  @Test
  void aGrantDoesNotOutliveAViewThatAnotherSchedulerDropsMeanwhile() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var catalog = new Catalog(store, "v2");
      catalog.create(Definition.view("v", "CREATE VIEW v AS SELECT 1"), "root", "", false, false);
      CatalogOutcome outcome =
          catalog.amend(
              known -> {
                if (known.definitions().isEmpty()) {
                  throw new DeniedException("gone");
                }
                new Catalog(store, "v2")
                    .drop(
                        DefinitionKind.VIEW,
                        "main",
                        "v",
                        new Catalog.Dropper("root", ""),
                        false,
                        false);
                return new Catalog.Amendment(known.rights().withGrants(_ -> false, List.of(GRANT)));
              });
      assertThat(outcome).isEqualTo(new CatalogOutcome.Wrong("gone"));
      assertThat(catalog.known().rights().grants()).isEmpty();
    }
  }

  @Test
  void aChangeDoesNotUndoARevokeThatAnotherSchedulerCommitsMeanwhile() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var catalog = new Catalog(store, "v2");
      catalog.amend(
          known -> new Catalog.Amendment(known.rights().withGrants(_ -> false, List.of(GRANT))));
      catalog.amend(
          known -> {
            if (!known.rights().grants().isEmpty()) {
              new Catalog(store, "v2").amend(_ -> new Catalog.Amendment(Rights.NONE));
            }
            return new Catalog.Amendment(known.rights().withRoles(_ -> false, List.of("r")));
          });
      assertThat(catalog.known().rights())
          .isEqualTo(Rights.NONE.withRoles(_ -> false, List.of("r")));
    }
  }
}
