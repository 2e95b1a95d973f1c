package io.jangada.e2e.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Puts each member's data on its own loop-mounted file system, alternately ext4 and xfs, to
 * simulate power cuts. After a cut nothing more reaches the disk, and unsynced data is gone when it
 * is mounted again.
 */
public final class LoopDisks implements MemberEnvironment {
    private static final List<String> KINDS = List.of("ext4 -q -F -m 0", "xfs -q -f");

    /** xfs needs at least 300 MiB. The image files are sparse. */
    private static final String SIZE = "1G";

    private final int firstKind;
    private Path directory = Path.of("");
    private @Nullable RootShell shell;

    /**
     * @param firstKind 0: two of three members are on ext4, 1: two are on xfs
     */
    public LoopDisks(int firstKind) {
        this.firstKind = firstKind;
    }

    @Override
    public void open(Path parent) {
        directory = parent;
        int[] all = IntStream.range(0, EndToEndCluster.MEMBERS).toArray();
        String undo = IntStream.of(all).mapToObj(this::unmount).collect(Collectors.joining());
        shell = RootShell.open(parent, undo, "mkfs.ext4", "mkfs.xfs", "mount", "losetup", "xfs_io");
        for (int member : all) {
            String kind = kind(member);
            shell.runIfAllowed(
                    "set -e; truncate -s %1$s '%2$s'; mkdir '%3$s'; mkfs.%4$s '%2$s'; %5$s"
                            .formatted(SIZE, image(member), mounted(member), kind, mount(member)));
        }
        assertUnsyncedDataIsLost(all);
    }

    /** Checks that a cut really loses unsynced data. Otherwise the tests would prove nothing. */
    private void assertUnsyncedDataIsLost(int... all) {
        try {
            for (int member : all) {
                Files.writeString(mounted(member).resolve("unforced"), "soon lost");
            }
            cutPower(all);
            mountAgain(all);
            for (int member : all) {
                Path file = mounted(member).resolve("unforced");
                assertThat(Files.exists(file) && Files.size(file) > 0).as("%s", file).isFalse();
                Files.deleteIfExists(file);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private RootShell shell() {
        if (shell == null) {
            throw new IllegalStateException("not open");
        }
        return shell;
    }

    private String kind(int member) {
        return KINDS.get((firstKind + member) % KINDS.size());
    }

    /** Returns the type of the member's file system. */
    public String type(int member) {
        return kind(member).substring(0, kind(member).indexOf(' '));
    }

    private Path image(int member) {
        return directory.resolve(EndToEndCluster.name(member) + ".image");
    }

    private Path mounted(int member) {
        return directory.resolve(EndToEndCluster.name(member) + ".disk");
    }

    private String mount(int member) {
        return "mount -o loop '" + image(member) + "' '" + mounted(member) + "'";
    }

    /**
     * Returns a script that retries while the member is still exiting, and finally unmounts lazily
     * and fails.
     */
    private String unmount(int member) {
        return """
        n=0
        while [ -n "$(losetup -j '%2$s')" ] && ! umount '%1$s'; do
          n=$((n + 1))
          [ $n -lt 100 ] || { umount -l '%1$s'; exit 1; }
          sleep 0.1
        done
        """
                .formatted(mounted(member), image(member));
    }

    /** Cuts the power of these members' disks at the same moment. The processes keep running. */
    public void cutPower(int... members) {
        String cuts =
                IntStream.of(members)
                        .mapToObj(each -> "xfs_io -x -c shutdown '" + mounted(each) + "' & ")
                        .collect(Collectors.joining());
        String out = shell().run(cuts + "wait");
        for (int member : members) {
            Path late = mounted(member).resolve("late");
            assertThat(shell().tryRun("echo too late >'" + late + "'").status())
                    .as("a write after the cut of %s %s", mounted(member), out)
                    .isNotZero();
        }
    }

    /** Mounts the members' disks again. Their processes must have exited. */
    public void mountAgain(int... members) {
        for (int member : members) {
            // A mount namespace that another test has created meanwhile keeps the failed file
            // system mounted. Removing the mount point detaches it in all namespaces.
            String renew = "rmdir '%1$s'; mkdir '%1$s'\n".formatted(mounted(member));
            shell().run("set -e\n" + unmount(member) + renew + mount(member));
        }
    }

    /** Takes all but {@code freeBytes} of the member's disk, as another program might. */
    public void fill(int member, long freeBytes) {
        Path disk = mounted(member);
        // A file system keeps some of its free space for metadata, so one large file may not fit.
        for (long step = 1L << 30; step >= 4096; step /= 4) {
            while (disk.toFile().getUsableSpace() - step >= freeBytes) {
                String file = disk + "/ballast" + System.nanoTime();
                if (shell().tryRun("fallocate -l " + step + " '" + file + "'").status() != 0) {
                    break;
                }
            }
        }
    }

    /** Undoes {@link #fill}. */
    public void free(int member) {
        shell().run("rm '" + mounted(member) + "'/ballast*");
    }

    @Override
    public String host(int member) {
        return "127.0.0.1";
    }

    @Override
    public Path data(int member) {
        return mounted(member).resolve("data");
    }

    @Override
    public List<String> commandPrefix(int member) {
        return List.of();
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.close();
        }
    }
}
