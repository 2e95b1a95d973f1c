package io.jangada.backup.archive;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A listing of files of changes, which may overlap and have gaps. */
record ChangeFiles(List<ChangeFile> all) {
    ChangeFiles {
        all =
                all.stream()
                        .sorted(
                                Comparator.comparingLong(ChangeFile::afterIndex)
                                        .thenComparingLong(file -> -file.last().index())
                                        .thenComparingLong(ChangeFile::writer))
                        .toList();
    }

    /** Returns files that continue {@code start} without a gap, as far as there are any. */
    List<ChangeFile> chainFrom(Moment start) {
        List<ChangeFile> chain = new ArrayList<>();
        long reached = start.index();
        for (ChangeFile file : all) {
            if (file.afterIndex() <= reached && reached < file.last().index()) {
                chain.add(file);
                reached = file.last().index();
            }
        }
        return chain;
    }

    /** The last moment that {@link #chainFrom} reaches. */
    Moment reachFrom(Moment start) {
        List<ChangeFile> chain = chainFrom(start);
        return chain.isEmpty() ? start : chain.getLast().last();
    }

    /** Returns the first file that has changes after {@code index}. */
    @Nullable ChangeFile firstBeyond(long index) {
        return all.stream().filter(file -> file.last().index() > index).findFirst().orElse(null);
    }
}
