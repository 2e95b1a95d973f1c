package io.jangada.rules.bad.cycle.facade;

import io.jangada.rules.bad.cycle.facade.internal.Engine;

/** Delegates to an internal package. */
public record Facade(Engine engine) {
    public static FacadeBuilder builder(Setting setting) {
        return new FacadeBuilder(setting);
    }
}
