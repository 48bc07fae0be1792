/** Runs the examples of the checkout as their READMEs describe. */
@NullMarked
package io.mangonel.examples;

import org.jspecify.annotations.NullMarked;
