package io.mangonel.scheduler.access;

import io.mangonel.core.record.JobRequest;
import io.mangonel.identity.Identity;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.ClusterKey;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Quota;
import io.mangonel.rights.Rights;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Stores a user's standing, groups and limits with their job, where any scheduler finds them again.
 */
public final class JobTerms {
  private static final String GROUP = JobRequest.TERM + "group ";

  private final UserStore users;
  private final ClusterKey key;
  private final boolean login;

  /**
   * @param login whether this scheduler's clients log in
   */
  public JobTerms(UserStore users, ClusterKey key, boolean login) {
    this.users = users;
    this.key = key;
    this.login = login;
  }

  public Access access(Identity user, Rights rights) {
    Asker.Standing ofAdmin = login ? Asker.Standing.ADMIN : Asker.Standing.UNCHECKED;
    return new Access(
        new Asker(user.name(), user.admin() ? ofAdmin : Asker.Standing.RESTRICTED, user.groups()),
        rights,
        key);
  }

  /** Returns the access of a stored job's user under the present rights. */
  public Access access(JobRequest request, Rights rights) {
    String name = request.principal();
    var standing =
        Asker.Standing.valueOf(
            request.settings().getOrDefault(JobRequest.STANDING, Asker.Standing.UNCHECKED.name()));
    List<String> groups =
        request.settings().keySet().stream()
            .filter(term -> term.startsWith(GROUP))
            .map(term -> term.substring(GROUP.length()))
            .toList();
    if (request.hasLogin()
        && users.find(name).filter(now -> !now.account().equals(request.account())).isPresent()) {
      // The job's user was removed, and the rights under this name are those of its next user.
      return new Access(new Asker(name, Asker.Standing.RESTRICTED, List.of()), Rights.NONE, key);
    }
    // An admin by a group or by a node's certificate is not in the store.
    boolean demoted =
        standing == Asker.Standing.ADMIN
            && groups.isEmpty()
            && UserStore.nameProblem(name).isEmpty()
            && users.find(name).filter(StoredUser::admin).isEmpty();
    return new Access(
        new Asker(name, demoted ? Asker.Standing.RESTRICTED : standing, groups), rights, key);
  }

  /** Puts the terms into a job's settings, in place of any that a client has sent. */
  public static void impose(Access access, String account, SortedMap<String, String> settings) {
    settings.keySet().removeIf(name -> name.startsWith(JobRequest.TERM));
    if (access.isChecked()) {
      Privileges mine = access.privileges();
      settings.put(JobRequest.STANDING, access.asker().standing().name());
      if (!account.isEmpty()) {
        settings.put(JobRequest.ACCOUNT, account);
      }
      access.asker().groups().forEach(group -> settings.put(GROUP + group, ""));
      Map.of(
              JobRequest.RUNNING_JOBS,
              mine.limit(Quota.Resource.RUNNING_JOBS),
              JobRequest.QUEUED_JOBS,
              mine.limit(Quota.Resource.QUEUED_JOBS))
          .forEach((term, limit) -> {
            if (limit != Quota.UNLIMITED) {
              settings.put(term, limit.toString());
            }
          });
    }
  }

  /** Returns the shorter of the session's timeout and the user's limit; 0 means none. */
  public static long timeoutMs(Access access, long wantedMs) {
    long limitMs =
        access.isChecked()
            ? access.privileges().limit(Quota.Resource.STATEMENT_TIMEOUT)
            : Quota.UNLIMITED;
    return limitMs != Quota.UNLIMITED && (wantedMs == 0 || wantedMs > limitMs) ? limitMs : wantedMs;
  }
}
