/** Test fixtures whose methods each break a design rule, to prove that the rule detects it. */
@NullMarked
package io.jangada.rules.bad;

import org.jspecify.annotations.NullMarked;
