package io.jangada.rules.bad.cycle.facade.internal;

import io.jangada.rules.bad.cycle.facade.Setting;

/** Uses a value of the exported package. */
public record Engine(Setting setting) {}
