package io.jangada.frontend.crypto;

import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * RSASSA-PSS, whose hash is a parameter; Conscrypt has one algorithm for each hash. It is native if
 * the parameters come before the key, as in the JDK's TLS, and the key is not restricted to PSS.
 */
public final class RsaPssSignature extends SignatureSpi {
    /** Conscrypt would convert the key, and BoringSSL prepare it, for each signature. */
    private static final Map<PrivateKey, PrivateKey> NATIVE_KEYS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private Signature signature;
    private @Nullable AlgorithmParameterSpec parameters;

    public RsaPssSignature() throws GeneralSecurityException {
        signature = Signature.getInstance("RSASSA-PSS", "SunRsaSign");
    }

    @Override
    protected void engineSetParameter(AlgorithmParameterSpec parameters)
            throws InvalidAlgorithmParameterException {
        signature.setParameter(parameters);
        this.parameters = parameters;
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
        return signature.getParameters();
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
        Signature selected = select(key);
        selected.initSign(Conscrypt.isConscrypt(selected.getProvider()) ? nativeKey(key) : key);
    }

    private static PrivateKey nativeKey(PrivateKey key) throws InvalidKeyException {
        PrivateKey known = NATIVE_KEYS.get(key);
        if (known == null) {
            try {
                known =
                        (PrivateKey)
                                KeyFactory.getInstance("RSA", Library.CONSCRYPT).translateKey(key);
            } catch (NoSuchAlgorithmException unsupported) {
                throw new InvalidKeyException(unsupported);
            }
            NATIVE_KEYS.put(key, known);
        }
        return known;
    }

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
        select(key).initVerify(key);
    }

    private Signature select(Key key) throws InvalidKeyException {
        if (parameters instanceof PSSParameterSpec pss && key.getAlgorithm().equals("RSA")) {
            String name = pss.getDigestAlgorithm().replace("-", "") + "withRSA/PSS";
            try {
                signature = Signature.getInstance(name, Library.CONSCRYPT);
                signature.setParameter(pss);
            } catch (GeneralSecurityException unsupported) {
                throw new InvalidKeyException(unsupported);
            }
        }
        return signature;
    }

    @Override
    protected void engineUpdate(byte input) throws SignatureException {
        signature.update(input);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int length) throws SignatureException {
        signature.update(input, offset, length);
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
        return signature.sign();
    }

    @Override
    protected boolean engineVerify(byte[] signed) throws SignatureException {
        return signature.verify(signed);
    }

    @Override
    @Deprecated
    protected void engineSetParameter(String name, Object value) {
        throw new UnsupportedOperationException();
    }

    @Override
    @Deprecated
    protected Object engineGetParameter(String name) {
        throw new UnsupportedOperationException();
    }
}
