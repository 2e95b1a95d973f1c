package io.jangada.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.tls.internal.Algorithms;
import io.jangada.tls.internal.Pem;
import io.jangada.tls.internal.PemWriter;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcaMiscPEMGenerator;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Signature;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Tests writing PEM files, and decoding their blocks. */
final class PemTest {
    private static final int WRITES = 2000;

    /** A member may check its certificate file at any moment during a rotation. */
    @Test
    void fileNeverDisappearsWhileBeingReplaced(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("a.crt");
        PemWriter.write(file, false, List.of());
        AtomicBoolean over = new AtomicBoolean();
        AtomicBoolean missed = new AtomicBoolean();
        Thread reader =
                Thread.ofPlatform()
                        .start(() -> {
                            while (!over.get()) {
                                missed.compareAndSet(false, !Files.exists(file));
                            }
                        });
        for (int i = 0; i < WRITES; i++) {
            PemWriter.write(file, false, List.of());
        }
        over.set(true);
        reader.join();
        assertThat(missed).isFalse();
    }

    /** Applications lack Bouncy Castle, and a member's AOT cache must link without it. */
    @Test
    void onlyTheCreationOfCertificatesNeedsBouncyCastle() throws Exception {
        Path classes =
                Path.of(Pem.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> users = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes.resolve("io"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, ISO_8859_1).contains("org/bouncycastle")) {
                    users.add(file.getFileName().toString());
                }
            }
        }
        assertThat(users).containsExactlyInAnyOrder("Authority.class", "PemWriter.class");
    }

    @ParameterizedTest
    @CsvSource({"RSA, 2048", "EC, 256", "EC, 384", "EC, 521", "Ed25519, 255"})
    void readsKeysAsBouncyCastleWritesThem(String algorithm, int bits, @TempDir Path folder)
            throws Exception {
        // The JDK's own EC keys lack the curve and the public key in their SEC 1 part.
        KeyPairGenerator generator =
                KeyPairGenerator.getInstance(algorithm, new BouncyCastleProvider());
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        Path file = folder.resolve("key");

        for (Object form : List.of(pair.getPrivate(), new JcaMiscPEMGenerator(pair.getPrivate()))) {
            PemWriter.write(file, true, List.of(form, pair.getPublic()));
            assertThat(Pem.publicKey(file).getEncoded()).isEqualTo(pair.getPublic().getEncoded());
            PrivateKey key = Pem.key(file);
            Signature signature = Signature.getInstance(Algorithms.signatureAlgorithm(key));
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(Pem.publicKey(file));
            assertThat(signature.verify(signed)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "30",
                "3005020100",
                "3080",
                "3084ffffffff",
                "1f0100",
                "30003000",
                "3003020100"
            })
    void namesTheBlockWithMalformedDer(String hex, @TempDir Path folder) throws IOException {
        Path file = folder.resolve("block");
        Map<String, ThrowingCallable> readers =
                Map.of(
                        "CERTIFICATE", () -> Pem.certificates(file),
                        "TRUSTED CERTIFICATE", () -> Pem.certificates(file),
                        "X509 CRL", () -> Pem.readCrls(file),
                        "PRIVATE KEY", () -> Pem.key(file),
                        "RSA PRIVATE KEY", () -> Pem.key(file),
                        "EC PRIVATE KEY", () -> Pem.key(file),
                        "PUBLIC KEY", () -> Pem.publicKey(file),
                        "RSA PUBLIC KEY", () -> Pem.publicKey(file));
        for (var reader : readers.entrySet()) {
            PemWriter.write(
                    file,
                    false,
                    List.of(new PemObject(reader.getKey(), HexFormat.of().parseHex(hex))));
            assertThatThrownBy(reader.getValue(), reader.getKey())
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(file.toString(), "malformed");
        }
    }
}
