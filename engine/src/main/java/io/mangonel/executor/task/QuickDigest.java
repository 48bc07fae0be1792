package io.mangonel.executor.task;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.security.SecureRandom;

/**
 * Tells large plans apart within one process. SHA-256 is slow until the optimizing compiler has
 * taken it, and the secret key keeps users from making two plans collide.
 */
public final class QuickDigest {
  public static final HashFunction FUNCTION = keyed(new SecureRandom());

  private QuickDigest() {}

  private static HashFunction keyed(SecureRandom random) {
    return Hashing.sipHash24(random.nextLong(), random.nextLong());
  }
}
