package io.jangada.playground.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.ClusterSettings;
import io.jangada.playground.cluster.SimulatedCluster;
import io.jangada.playground.file.StepFile;
import io.jangada.playground.file.StepFiles;
import io.jangada.playground.file.UnusableFileException;
import io.jangada.playground.scene.GuidedScene;
import io.jangada.playground.scene.Run;
import io.jangada.playground.scene.Scenes;
import io.jangada.playground.timeline.PlaybackTimeline;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.UUID;

/**
 * Responds to the page's requests. Runs have no state here. Thread-safe. An invalid request causes
 * an {@link IllegalArgumentException}.
 */
final class Api {
    /** The most files from the page that stay open. */
    private static final int UPLOADS_MAX = 2;

    record SceneSummary(String id, String title, List<GuidedScene.Step> steps) {}

    record OpenFile(String id, StepFile.Summary summary, long step, long window) {
        static OpenFile of(String id, StepFile file) {
            return new OpenFile(id, file.summary(), StepFile.STEP, StepFile.WINDOW);
        }
    }

    record Limits(long length, long window, int actions, int servers, int fileBytes) {}

    record Session(
            int version,
            long electionTimeoutMaxMicros,
            Limits limits,
            List<SceneSummary> scenes,
            @Nullable OpenFile file) {}

    /** Ids are random, so that a page never gets another file from a restarted playground. */
    private final String argumentId = UUID.randomUUID().toString();

    private final @Nullable StepFile argument;
    private final SequencedMap<String, StepFile> uploads = new LinkedHashMap<>();

    Api(@Nullable StepFile argument) {
        this.argument = argument;
    }

    Session session() {
        return new Session(
                Run.VERSION,
                SimulatedCluster.ELECTION_TIMEOUT_MAX_MICROS,
                new Limits(
                        Run.LENGTH_MICROS,
                        Run.WINDOW_MICROS,
                        Run.ACTIONS_MAX,
                        ClusterSettings.SERVERS_MAX,
                        StepFiles.BYTES_MAX),
                Scenes.all().stream()
                        .map(scene -> new SceneSummary(scene.id(), scene.title(), scene.steps()))
                        .toList(),
                argument == null ? null : OpenFile.of(argumentId, argument));
    }

    PlaybackTimeline runWindow(JsonObject request) {
        if (number(request, "version") != Run.VERSION) {
            throw new IllegalArgumentException(
                    "it is of version %d and would give a different run in this playground, which has version %d"
                            .formatted(number(request, "version"), Run.VERSION));
        }
        List<Action> actions = new ArrayList<>();
        if (!(field(request, "actions") instanceof JsonArray elements)) {
            throw new IllegalArgumentException("actions must be an array");
        }
        for (JsonElement element : elements) {
            if (!(element instanceof JsonObject action)) {
                throw new IllegalArgumentException("an action must be an object");
            }
            actions.add(
                    new Action(
                            number(action, "at"),
                            type(text(action, "type")),
                            number(action, "target")));
        }
        String scene = text(request, "scene");
        ClusterSettings settings =
                new ClusterSettings(
                        number(request, "seed"),
                        integer(request, "servers"),
                        integer(request, "diskMillis"),
                        integer(request, "lossPercent"));
        return new Run(scene.isEmpty() ? null : Scenes.byId(scene), settings, actions)
                .window(number(request, "from"));
    }

    OpenFile open(byte[] content) throws RefusedRequest {
        StepFile file;
        try {
            file = StepFiles.open(content);
        } catch (UnusableFileException unusable) {
            throw new RefusedRequest(422, String.valueOf(unusable.getMessage()));
        }
        String id = UUID.randomUUID().toString();
        synchronized (uploads) {
            if (uploads.size() == UPLOADS_MAX) {
                uploads.pollFirstEntry();
            }
            uploads.put(id, file);
        }
        return OpenFile.of(id, file);
    }

    PlaybackTimeline fileWindow(JsonObject request) throws RefusedRequest {
        String id = text(request, "id");
        StepFile file;
        synchronized (uploads) {
            file = id.equals(argumentId) ? argument : uploads.get(id);
        }
        if (file == null) {
            throw new RefusedRequest(404, "the file is no longer open; open it again");
        }
        long from = number(request, "from");
        if (from < 0 || from > file.summary().end() || from % StepFile.STEP != 0) {
            throw new IllegalArgumentException("the file has no step at position " + from);
        }
        return file.window(from);
    }

    private static Action.Type type(String name) {
        return Arrays.stream(Action.Type.values())
                .filter(type -> type.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("there is no action named " + name));
    }

    private static JsonElement field(JsonObject object, String name) {
        JsonElement value = object.get(name);
        if (value == null || value.isJsonNull()) {
            throw new IllegalArgumentException(name + " is missing");
        }
        return value;
    }

    private static String text(JsonObject object, String name) {
        JsonElement value = field(object, name);
        if (!value.isJsonPrimitive()) {
            throw new IllegalArgumentException(name + " must be a string or a number");
        }
        return value.getAsString();
    }

    private static long number(JsonObject object, String name) {
        String text = text(object, name);
        if (!text.matches("-?[0-9]{1,18}")) {
            throw new IllegalArgumentException(name + " must be a whole number");
        }
        return Long.parseLong(text);
    }

    private static int integer(JsonObject object, String name) {
        return Math.clamp(number(object, name), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }
}
