package io.jangada.cli.text;

/** Collects lines for standard output, so that a long listing needs few writes. */
public final class LineBuffer {
    private static final int BUFFER_CHARS = 32 << 10;

    private final CommandConsole console;
    private final StringBuilder buffer = new StringBuilder();

    public LineBuffer(CommandConsole console) {
        this.console = console;
    }

    public void line(String text) {
        buffer.append(text).append('\n');
        if (buffer.length() >= BUFFER_CHARS) {
            flush();
        }
    }

    public void flush() {
        if (!buffer.isEmpty()) {
            String text = buffer.toString();
            buffer.setLength(0);
            console.out(text);
        }
    }
}
