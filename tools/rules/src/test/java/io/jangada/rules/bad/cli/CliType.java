package io.jangada.rules.bad.cli;

/** A type of the command line. */
public interface CliType {}
