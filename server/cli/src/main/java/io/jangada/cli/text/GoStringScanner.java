package io.jangada.cli.text;

/** Scans a line from left to right for Go string literals, words and single characters. */
public final class GoStringScanner {

    private final String line;
    private int position;

    public GoStringScanner(String line) {
        this.line = line;
    }

    /** Reads a double-quoted string with Go's escapes, or a raw string in backquotes. */
    public String nextString() {
        skipWhitespace();
        char quote = nextChar();
        if (quote == '`') {
            int end = line.indexOf('`', position);
            if (end < 0) {
                throw malformed();
            }
            String text = line.substring(position, end);
            position = end + 1;
            return text;
        }
        if (quote != '"') {
            throw malformed();
        }
        StringBuilder text = new StringBuilder();
        for (char c = nextChar(); c != '"'; c = nextChar()) {
            if (c == '\\') {
                readEscape(text);
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }

    private void readEscape(StringBuilder text) {
        char kind = nextChar();
        switch (kind) {
            case 'x' -> text.append((char) readDigits(2, 16));
            case 'u' -> text.append(ByteText.of(Character.toString(readDigits(4, 16))));
            case 'U' -> text.append(ByteText.of(Character.toString(readDigits(8, 16))));
            case '0', '1', '2', '3', '4', '5', '6', '7' -> {
                position--;
                text.append((char) (readDigits(3, 8) & 0xff));
            }
            default -> {
                int special = ByteText.ESCAPE_LETTERS.indexOf(kind);
                if (special < 0) {
                    throw malformed();
                }
                text.append(ByteText.ESCAPED.charAt(special));
            }
        }
    }

    private int readDigits(int count, int radix) {
        if (position + count > line.length()) {
            throw malformed();
        }
        try {
            int value = Integer.parseUnsignedInt(line.substring(position, position + count), radix);
            if (!Character.isValidCodePoint(value)) {
                throw malformed();
            }
            position += count;
            return value;
        } catch (NumberFormatException notDigits) {
            throw malformed();
        }
    }

    public void expect(char expected) {
        if (nextChar() != expected) {
            throw malformed();
        }
    }

    /** Reads up to the next whitespace. */
    public String nextWord() {
        skipWhitespace();
        int start = position;
        while (position < line.length() && !Character.isWhitespace(line.charAt(position))) {
            position++;
        }
        if (start == position) {
            throw malformed();
        }
        return line.substring(start, position);
    }

    private void skipWhitespace() {
        while (position < line.length() && Character.isWhitespace(line.charAt(position))) {
            position++;
        }
    }

    private char nextChar() {
        if (position == line.length()) {
            throw malformed();
        }
        return line.charAt(position++);
    }

    private CommandException malformed() {
        return new CommandException("malformed text: " + line);
    }
}
