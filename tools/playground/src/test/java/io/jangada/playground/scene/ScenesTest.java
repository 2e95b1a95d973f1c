package io.jangada.playground.scene;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.playground.timeline.ServerView;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Checks that each step of each scene shows what its narration claims. */
final class ScenesTest {
    private static List<Moment> steps(String id, String... roles) {
        GuidedScene scene = Scenes.byId(id);
        Run run = new Run(scene, scene.settings(), List.of());
        assertThat(Moment.of(run, 5_000_000).frame().violation()).isNull();
        List<Moment> steps = scene.steps().stream().map(step -> Moment.of(run, step.at())).toList();
        assertThat(steps).extracting(Moment::roles).containsExactly(roles);
        return steps;
    }

    @Test
    void splitVote() {
        List<Moment> steps =
                steps(
                        "split-vote",
                        "-0 F0 F0 F0 F0",
                        "-0 P0 F0 F0 P0",
                        "-0 C1 F0 F0 C1",
                        "-0 C1 F1 F1 C1",
                        "-0 P1 F1 F1 C1",
                        "-0 L2 F2 F2 F2");
        assertThat(steps.get(0).server(2).electionAtMicros())
                .isEqualTo(steps.get(0).server(5).electionAtMicros());
        assertThat(steps.get(2).server(2).votes()).containsExactly("S2");
        assertThat(steps.get(3).server(2).votes()).containsExactly("S2", "S3");
        assertThat(steps.get(3).server(5).votes()).containsExactly("S4", "S5");
    }

    @Test
    void figure7() {
        String led = "L8 F8 F8 F8 F8 F8 F8";
        List<Moment> steps = steps("figure-7", "F7 F7 F7 F7 F7 F7 F7", led, led, led, led);
        assertThat(steps.get(0).logs())
                .isEqualTo(
                        "1114455666 111445566 1114 11144556666 111445566677 1114444 11122233333");
        assertThat(steps.get(1).frame().servers())
                .extracting(ServerView::votedFor)
                .containsExactly("S1", "S1", "S1", null, null, "S1", "S1");
        assertThat(steps.get(1).server(1).peers()).allMatch(peer -> peer.next() == 11);
        assertThat(steps.get(2).logs())
                .isEqualTo(
                        "11144556668 111445566 1114 11144556668 11144556668 1114444 11122233333");
        assertThat(steps.get(3).server(1).peers())
                .extracting(ServerView.Progress::next)
                .containsExactly(10L, 5L, 12L, 12L, 6L, 4L);
        assertThat(steps.get(4).logs().split(" ", -1)).containsOnly("11144556668");
        assertThat(steps.get(4).commits()).containsOnly(11L);
    }

    @Test
    void figure8() {
        List<Moment> steps =
                steps(
                        "figure-8",
                        "L2 F2 F2 F2 F2",
                        "-2 F3 F3 F3 L3",
                        "L4 F4 F4 F4 -3",
                        "-4 F5 F5 F5 L5",
                        "-4 F5 F5 F5 L5");
        assertThat(steps)
                .extracting(Moment::logs)
                .containsExactly(
                        "12 12 1 1 1",
                        "12 12 1 1 13",
                        "124 12 12 1 13",
                        "124 12 12 1 135",
                        "124 135 135 135 135");
        assertThat(steps.get(1).frame().servers())
                .extracting(ServerView::votedFor)
                .endsWith(null, "S5", "S5", "S5");
        assertThat(steps.get(2).commits()).allMatch(commit -> commit < 2);
    }

    @Test
    void figure8Committed() {
        List<Moment> steps =
                steps(
                        "figure-8-committed",
                        "L2 F2 F2 F2 F2",
                        "-2 F3 F3 F3 L3",
                        "L4 F4 F4 F4 -3",
                        "L4 F4 F4 F4 -3",
                        "-4 F4 F4 F4 P4",
                        "-4 L5 F5 F5 F5");
        assertThat(steps.get(3).logs()).isEqualTo("124 124 124 1 13");
        assertThat(steps.get(3).server(1).log().commit()).isEqualTo(3);
        assertThat(steps.get(4).server(5).votes()).containsExactly("S4", "S5");
        assertThat(steps.get(5).logs()).isEqualTo("124 1245 1245 1245 1245");
    }

    @Test
    void noOp() {
        String led = "-1 L2 F2 F2 F2";
        List<Moment> steps = steps("no-op", "L1 F1 F1 F1 F1", led, led, led, led);
        assertThat(steps.get(0).logs()).isEqualTo("11 11 11 11 11");
        assertThat(steps.get(0).commits()).containsExactly(2L, 1L, 1L, 1L, 1L);
        assertThat(steps.get(0).events()).contains("S1 tells the client that x=1 is written.");
        assertThat(steps.get(1).server(2).log().commit()).isEqualTo(1);
        assertThat(steps.get(2).server(2).driver())
                .isEqualTo(new ServerView.DriverState(0, false, true, 1, ""));
        assertThat(steps.get(3).server(2).driver())
                .isEqualTo(new ServerView.DriverState(1, false, false, 1, ""));
        assertThat(steps.get(4).events()).endsWith("S2 responds to the read: x=1.");
    }

    @Test
    void addServer() {
        String five = "L1 F1 F1 F1 F1";
        String six = five + " F1";
        List<Moment> steps = steps("add-server", five, five + " F0", six, six, six, six);
        assertThat(steps)
                .extracting(step -> step.server(1).log().last())
                .containsExactly(3L, 4L, 4L, 5L, 6L, 7L);
        assertThat(steps.get(1).server(1).configuration().learners()).containsExactly("S6");
        assertThat(steps.get(2).server(6).log().commit()).isEqualTo(4);
        assertThat(steps.get(3).server(6).configuration().voters()).hasSize(6);
        assertThat(steps.get(4).server(1).configuration().outgoing()).hasSize(6);
        assertThat(steps.get(5).server(1).configuration())
                .isEqualTo(
                        new ServerView.Configuration(
                                List.of("S1", "S2", "S6"), List.of(), List.of("S3", "S4", "S5")));
    }

    @Test
    void preVote() {
        steps("pre-vote", "L1 F1 F1 F1 F1", "L1 F1 F1 P1 F1", "L1 F1 F1 F1 F1");
    }

    @Test
    void powerLoss() {
        List<Moment> steps =
                steps("power-loss", "L1 F1 F1 F1 F1", "L1 F1 F1 -1 -1", "L1 F1 F1 F1 F1");
        assertThat(steps)
                .extracting(Moment::logs)
                .containsExactly("11 11 11 11 11", "11 11 11 11 1", "11 11 11 11 11");
        assertThat(steps.get(0).frame().servers())
                .extracting(server -> server.log().synced())
                .containsExactly(2L, 2L, 2L, 1L, 1L);
    }

    @Test
    void snapshot() {
        List<Moment> steps =
                steps("snapshot", "L1 F1 F1 F1 -1", "L1 F1 F1 F1 F1", "L1 F1 F1 F1 F1");
        assertThat(steps.get(0).server(1).log().compacted()).isEqualTo(5);
        assertThat(steps.get(1).server(5).log().last()).isEqualTo(1);
        assertThat(steps.get(2).server(5).log().compacted()).isEqualTo(5);
        assertThat(steps.get(2).server(5).driver())
                .isEqualTo(new ServerView.DriverState(4, false, true, 0, ""));
    }
}
