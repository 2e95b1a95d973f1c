/** The consistency workload: members compare their stores while some of them diverge. */
@NullMarked
package io.jangada.simtools.load.consistency;

import org.jspecify.annotations.NullMarked;
