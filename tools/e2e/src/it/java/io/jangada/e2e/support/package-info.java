/** Clusters of real processes, their clients, and the tools that inject faults. */
@NullMarked
package io.jangada.e2e.support;

import org.jspecify.annotations.NullMarked;
