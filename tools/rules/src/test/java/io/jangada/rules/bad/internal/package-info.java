/** Stands for an internal package, whose types the API must not mention. */
@NullMarked
package io.jangada.rules.bad.internal;

import org.jspecify.annotations.NullMarked;
