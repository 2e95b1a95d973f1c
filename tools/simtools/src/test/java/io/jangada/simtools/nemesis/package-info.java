/**
 * Scripted fault scenarios. Each takes a healthy cluster under load, injects one kind of fault and
 * checks what must hold meanwhile. Read {@link FaultScenarioRun} first.
 */
@NullMarked
package io.jangada.simtools.nemesis;

import org.jspecify.annotations.NullMarked;
