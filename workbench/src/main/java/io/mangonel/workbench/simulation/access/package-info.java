/** Simulates the records that schedulers keep outside their cores: rules D14 to D16. */
@NullMarked
package io.mangonel.workbench.simulation.access;

import org.jspecify.annotations.NullMarked;
