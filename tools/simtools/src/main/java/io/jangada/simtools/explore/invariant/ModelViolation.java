package io.jangada.simtools.explore.invariant;

/** A violated invariant of the model, with a description. */
public record ModelViolation(String invariant, String description) {}
