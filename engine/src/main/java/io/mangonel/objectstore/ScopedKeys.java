package io.mangonel.objectstore;

import org.jspecify.annotations.Nullable;

/**
 * Credentials that replace the process's own for the objects below a prefix.
 *
 * @param keyId empty for unsigned requests
 * @param endpoint null for the process's own, as are the region and the style
 */
public record ScopedKeys(
    String scope,
    String keyId,
    String secret,
    @Nullable String sessionToken,
    @Nullable String endpoint,
    @Nullable String region,
    @Nullable Boolean pathStyle) {
  @Override
  public String toString() {
    return "keys for " + scope;
  }
}
