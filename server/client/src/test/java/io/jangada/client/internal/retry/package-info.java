/** Tests of the retry policy in virtual time. */
@NullMarked
package io.jangada.client.internal.retry;

import org.jspecify.annotations.NullMarked;
