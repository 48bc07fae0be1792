/** The tasks that a young executor runs for practice, so that the JVM compiles their code. */
@NullMarked
package io.mangonel.executor.warmup;

import org.jspecify.annotations.NullMarked;
