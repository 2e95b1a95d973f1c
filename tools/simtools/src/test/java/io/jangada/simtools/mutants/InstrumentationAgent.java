package io.jangada.simtools.mutants;

import com.sun.tools.attach.VirtualMachine;

import org.jspecify.annotations.Nullable;

import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** A Java agent that the test JVM loads into itself. The module's pom has the options for that. */
public final class InstrumentationAgent {
    private static volatile @Nullable Instrumentation instrumentation;

    private InstrumentationAgent() {}

    /** Called by the JVM. */
    public static void agentmain(String options, Instrumentation given) {
        instrumentation = given;
    }

    /** Loads the agent through a jar that it writes into {@code directory}. */
    static Instrumentation load(Path directory) throws Exception {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Agent-Class", InstrumentationAgent.class.getName());
        attributes.putValue("Can-Redefine-Classes", "true");
        Path jar = directory.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        VirtualMachine self = VirtualMachine.attach(Long.toString(ProcessHandle.current().pid()));
        try {
            self.loadAgent(jar.toString());
        } finally {
            self.detach();
        }
        return Objects.requireNonNull(instrumentation);
    }
}
