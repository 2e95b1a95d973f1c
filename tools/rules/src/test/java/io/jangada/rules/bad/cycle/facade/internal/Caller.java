package io.jangada.rules.bad.cycle.facade.internal;

import io.jangada.rules.bad.cycle.facade.Facade;

/** Uses the facade, which closes a cycle. */
public record Caller(Facade facade) {}
