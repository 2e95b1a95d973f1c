/** Log lines about clients, and the quoting of their text. */
@NullMarked
package io.jangada.frontend.log;

import org.jspecify.annotations.NullMarked;
