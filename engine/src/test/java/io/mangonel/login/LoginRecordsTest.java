package io.mangonel.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.ECKey;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.scheduler.store.LossyStore;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The durable steps of logins, with lost answers and competing schedulers. */
class LoginRecordsTest {
  @Test
  void aKeySignsOnlyOnceItsPublicHalfIsStored() throws Exception {
    try (var store = new LossyStore(MemoryStateBackend.open())) {
      var keys = new TokenKeys(store);
      store.loseAnswers = 1;
      assertThatThrownBy(() -> keys.signing(0, 1_000)).isInstanceOf(StateException.class);
      String id = keys.signing(0, 1_000).getKeyID();
      assertThat(ECKey.parse(new TokenKeys(store).verifying(id).orElseThrow()).isPrivate())
          .isFalse();
    }
  }

  @Test
  void aKeyIsReplacedDailyAndKeptWhileItsTokensLive() throws Exception {
    try (StateBackend store = MemoryStateBackend.open()) {
      var keys = new TokenKeys(store);
      long dayMs = SecureCluster.DAY.toMillis();
      String first = keys.signing(0, 1_000).getKeyID();
      assertThat(keys.signing(dayMs, 1_000).getKeyID()).isNotEqualTo(first);
      assertThat(keys.verifying(first)).isPresent();
      keys.signing(2 * dayMs, 1_000);
      assertThat(keys.verifying(first)).isEmpty();
    }
  }

  @Test
  void schedulersAgreeOnTheTicketKeyAfterALostAnswer() {
    try (var store = new LossyStore(MemoryStateBackend.open())) {
      store.loseAnswers = 1;
      byte[] sealed = new TicketSeal(store).seal(new byte[] {7}, "ada");
      var other = new TicketSeal(store);
      assertThat(other.open(sealed, "ada").orElseThrow()).containsExactly(7);
      for (int length = 0; length < sealed.length; length++) {
        assertThat(other.open(Arrays.copyOf(sealed, length), "ada")).isEmpty();
      }
    }
  }

  @Test
  void aLateChangeDoesNotBringBackARemovedUser() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var users = new UserStore(store);
      List<Boolean> done = new ArrayList<>();
      Consumer<UserStore.Edit> commit =
          edit ->
              done.add(
                  edit instanceof UserStore.Edit.Ready(var guards, var operations)
                      && store.commit(guards, operations)
                          instanceof StateBackend.CommitOutcome.Done);
      commit.accept(users.create(StoredUser.of("ada", false, null)));
      List.of(users.drop("ada"), users.alter("ada", user -> user.withAdmin(true))).forEach(commit);
      assertThat(done).containsExactly(true, true, false);
      assertThat(users.list()).isEmpty();
    }
  }

  @Test
  void aLateCreationDoesNotTakeTheAccountOfARemovedUser() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var users = new UserStore(store);
      var create = (UserStore.Edit.Ready) users.create(StoredUser.of("bob", false, null));
      var _ = store.commit(create.guards(), create.operations());
      var late = (UserStore.Edit.Ready) users.create(StoredUser.of("ada", false, null));
      var _ = store.commit(late.guards(), late.operations());
      var drop = (UserStore.Edit.Ready) users.drop("ada");
      var _ = store.commit(drop.guards(), drop.operations());
      assertThat(store.commit(late.guards(), late.operations()))
          .isInstanceOf(StateBackend.CommitOutcome.Refused.class);
    }
  }
}
