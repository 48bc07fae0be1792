package io.mangonel;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Marks a test of which CI runs only a sample. Plain Maven and {@code ./mangonel test long} run all
 * of it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Tag("sampled")
@ArgumentsSource(Sampled.Extent.class)
public @interface Sampled {
  /** The cases of a parameterized test that the sample lacks, with commas between the arguments. */
  String[] more() default {};

  /** Decides between the sample and the whole test. */
  final class Extent extends AnnotationBasedArgumentsProvider<Sampled> {
    private static final boolean SAMPLES = Boolean.getBoolean("mangonel.samples");

    /** Returns one of two sizes, or lists of cases, for a test that is marked as sampled. */
    public static <T> T either(T sample, T whole) {
      return SAMPLES ? sample : whole;
    }

    @Override
    protected Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Sampled test) {
      return Stream.of(either(new String[0], test.more()))
          .map(line -> Arguments.of((Object[]) line.split(" *, *", -1)));
    }
  }
}
