package io.jangada.rules.bad.cycle.facade.internal;

import io.jangada.rules.bad.cycle.facade.FacadeBuilder;

/** Only names a facade's class, which closes a cycle too. */
public record LoggerOwner() {
    public String loggerName() {
        return FacadeBuilder.class.getName();
    }
}
