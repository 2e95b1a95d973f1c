package io.jangada.rules.bad.cycle.facade;

/** A value beside the facade. */
public record Setting(int size) {}
