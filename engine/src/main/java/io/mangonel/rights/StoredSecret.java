package io.mangonel.rights;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.objectstore.ScopedKeys;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A secret as the state store holds it.
 *
 * @param name in lower case, as is the type
 * @param scopes the URL prefixes for which it signs requests
 * @param sealed its options, encrypted together with its name
 */
public record StoredSecret(String name, String type, List<String> scopes, String sealed) {
  public StoredSecret {
    scopes = List.copyOf(scopes);
  }

  public static StoredSecret seal(
      String name, String type, List<String> scopes, Map<String, String> options, ClusterKey key) {
    var out =
        new RecordWriter()
            .text(name)
            .list(
                options.entrySet(), (o, option) -> o.text(option.getKey()).text(option.getValue()));
    return new StoredSecret(name, type, scopes, key.seal(out.toBytes().toByteArray()));
  }

  /** Returns the secret under the file's first key, or as it is if no key decrypts it. */
  public StoredSecret sealedAgain(ClusterKey key) {
    try {
      return new StoredSecret(name, type, scopes, key.seal(key.openBytes(sealed)));
    } catch (DeniedException lost) {
      return this;
    }
  }

  public Securable securable() {
    return Securable.of(Securable.Kind.SECRET, name);
  }

  /** Returns the options by their names in lower case. */
  public Map<String, String> open(ClusterKey key) {
    var in = new RecordReader(Bytes.of(key.openBytes(sealed)));
    if (!in.text().equals(name)) {
      throw new DeniedException("secret " + name + " is damaged: create it again");
    }
    return in.list(one -> Map.entry(one.text(), one.text())).stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Returns the length of the longest scope that covers a URL, or 0 if none does. */
  public int fit(String url) {
    return scopes.stream()
        .filter(scope -> ObjectUrl.covers(scope, url))
        .mapToInt(String::length)
        .max()
        .orElse(0);
  }

  /** Returns the credentials for each of its scopes. */
  public List<ScopedKeys> keys(ClusterKey key) {
    Map<String, String> options = open(key);
    String style = options.get("url_style");
    return scopes.stream()
        .map(scope ->
            new ScopedKeys(
                scope,
                options.getOrDefault("key_id", ""),
                options.getOrDefault("secret", ""),
                options.get("session_token"),
                options.get("endpoint"),
                options.get("region"),
                style == null ? null : Boolean.valueOf(style.equals("path"))))
        .toList();
  }
}
