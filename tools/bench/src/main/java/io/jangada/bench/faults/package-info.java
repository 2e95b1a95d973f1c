/** Disk and network faults in real members, and the calls that they cost a client. */
@NullMarked
package io.jangada.bench.faults;

import org.jspecify.annotations.NullMarked;
