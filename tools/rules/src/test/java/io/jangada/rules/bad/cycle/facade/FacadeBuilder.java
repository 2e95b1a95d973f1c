package io.jangada.rules.bad.cycle.facade;

import io.jangada.rules.bad.cycle.facade.internal.Engine;

/** A second facade, which uses the first and is used by it. */
public record FacadeBuilder(Setting setting) {
    public Facade build() {
        return new Facade(new Engine(setting));
    }
}
