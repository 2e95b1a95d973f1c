package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.Result;
import io.jangada.client.Users;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;

class SimplePrinterTest {
    private static final Users.Names ROLES =
            new Users.Names(new Result.Header(1, 2, 3, 4), List.of("gestão", "管理"));

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final SimplePrinter printer =
            new SimplePrinter(
                    new CommandConsole(
                            InputStream.nullInputStream(), out, OutputStream.nullOutputStream()),
                    false,
                    false);

    @Test
    void printsRolesOfUserInUtf8() {
        printer.userRoles(ByteText.of("joão"), ROLES);

        assertThat(out.toString(UTF_8)).isEqualTo("User: joão\nRoles: gestão 管理\n");
    }

    @Test
    void printsRoleListInUtf8() {
        printer.roles(ROLES);

        assertThat(out.toString(UTF_8)).isEqualTo("gestão\n管理\n");
    }
}
