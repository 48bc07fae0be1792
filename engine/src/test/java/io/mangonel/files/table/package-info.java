@NullMarked
package io.mangonel.files.table;

import org.jspecify.annotations.NullMarked;
