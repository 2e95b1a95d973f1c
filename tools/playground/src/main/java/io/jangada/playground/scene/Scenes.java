package io.jangada.playground.scene;

import java.util.List;

/** The guided scenes, in the order of the menu. */
public final class Scenes {
    private static final List<GuidedScene> ALL =
            List.of(
                    ElectionScenes.splitVote(),
                    PaperScenes.figure7(),
                    PaperScenes.figure8(),
                    PaperScenes.figure8Committed(),
                    ElectionScenes.noOp(),
                    OperationScenes.addServer(),
                    ElectionScenes.preVote(),
                    OperationScenes.powerLoss(),
                    OperationScenes.snapshot());

    private Scenes() {}

    /** Returns every scene. */
    public static List<GuidedScene> all() {
        return ALL;
    }

    /**
     * Returns the scene with an id.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static GuidedScene byId(String id) {
        return ALL.stream()
                .filter(scene -> scene.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no scene named " + id));
    }
}
