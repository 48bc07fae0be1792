/** The statements that manage users, rights and secrets, and the rights that go with a job. */
@NullMarked
package io.mangonel.scheduler.access;

import org.jspecify.annotations.NullMarked;
