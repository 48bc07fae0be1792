package io.mangonel.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.identity.Identity;
import io.mangonel.login.LoginOutcome;
import io.mangonel.login.Logins;
import io.mangonel.login.RequestLogins;
import io.mangonel.scheduler.query.Answer;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The login of the page and of the REST interface. A browser keeps its token in a cookie that
 * scripts cannot read.
 */
final class WebLogin {
  private static final String COOKIE = "__Host-mangonel";
  private static final String ATTRIBUTES = "; Path=/; Secure; HttpOnly; SameSite=Strict";

  private final @Nullable RequestLogins requests;

  WebLogin(@Nullable Logins logins) {
    this.requests = logins == null ? null : new RequestLogins(logins);
  }

  /** Gives a request its identity, or returns its refusal. */
  Optional<HttpReply> admit(HttpQuestion question) {
    if (requests == null) {
      question.admit(question.origin().anonymous());
      return Optional.empty();
    }
    String cookie = RequestLogins.cookie(question.headers("Cookie"), COOKIE);
    String authorization = question.header("Authorization").orElse(null);
    RequestLogins.Checked checked =
        requests.check(authorization, cookie, question.connection(), question.origin(), null);
    if (checked.fresh() && authorization == null) {
      question.answerWith("Set-Cookie", COOKIE + "=" + checked.token() + ATTRIBUTES);
    }
    return admit(question, checked.outcome());
  }

  private static Optional<HttpReply> admit(HttpQuestion question, LoginOutcome outcome) {
    question.answerWith("Cache-Control", "no-store");
    return switch (outcome) {
      case LoginOutcome.Accepted(Identity user, _, _) -> {
        question.admit(user);
        yield Optional.empty();
      }
      case LoginOutcome.Refused(String message) -> {
        // Offered Basic, a browser would open a dialog of its own over the page's form.
        if (question.header("Sec-Fetch-Site").isEmpty()) {
          question.answerWith("WWW-Authenticate", "Basic realm=\"mangonel\", charset=\"UTF-8\"");
        }
        question.answerWith("WWW-Authenticate", "Bearer realm=\"mangonel\"");
        yield Optional.of(HttpReply.error(HttpReply.UNAUTHORIZED, message));
      }
      case LoginOutcome.Unavailable(String message) ->
          Optional.of(HttpReply.error(HttpReply.UNAVAILABLE, message));
    };
  }

  /** Exchanges a password for a token. */
  HttpReply logIn(HttpQuestion question) throws IOException {
    if (requests == null) {
      return HttpReply.error(HttpReply.BAD_REQUEST, "this scheduler has no login");
    }
    // The parser's own message could quote the password.
    if (!(question.body() instanceof Answer.Ok<JsonNode>(JsonNode body))
        || !body.path("user").isTextual()
        || !body.path("password").isTextual()) {
      return HttpReply.error(
          HttpReply.BAD_REQUEST,
          "the body must be a JSON object with the strings user and password");
    }
    RequestLogins.Checked checked =
        requests.password(
            body.path("user").asText(),
            body.path("password").asText(),
            question.connection(),
            question.origin(),
            UUID.randomUUID().toString());
    Optional<HttpReply> refusal = admit(question, checked.outcome());
    if (refusal.isPresent()) {
      return refusal.get();
    }
    question.answerWith("Set-Cookie", COOKIE + "=" + checked.token() + ATTRIBUTES);
    return HttpReply.json(HttpReply.OK, JobJson.object().put("token", checked.token()));
  }

  static HttpReply logOut(HttpQuestion question) {
    question.answerWith("Set-Cookie", COOKIE + "=; Max-Age=0" + ATTRIBUTES);
    return HttpReply.json(HttpReply.OK, JobJson.object());
  }

  static HttpReply user(HttpQuestion question) {
    Identity user = question.identity();
    ObjectNode node = JobJson.object().put("name", user.name()).put("admin", user.admin());
    user.groups().forEach(node.putArray("groups")::add);
    return HttpReply.json(HttpReply.OK, node);
  }
}
