/** Tests of the scheduler. */
@NullMarked
package io.jangada.server.schedule;

import org.jspecify.annotations.NullMarked;
