/**
 * Simulates a release of the Helm chart: real members and the real module {@code kubernetes}, under
 * a seeded operator.
 */
@NullMarked
package io.jangada.simtools.kubernetes;

import org.jspecify.annotations.NullMarked;
