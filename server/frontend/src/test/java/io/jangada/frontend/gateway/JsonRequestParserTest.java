package io.jangada.frontend.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import io.jangada.api.etcdserverpb.Compare;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Collections;
import java.util.List;

final class JsonRequestParserTest {
    private static Message parse(String json, Message prototype) {
        return new JsonRequestParser(
                        ByteString.copyFromUtf8(json.replace('\'', '"')), prototype, 10)
                .parse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'key':'+/+/'}",
                "{'key':'-_-_'}",
                "{'key':'YQ'}",
                "{'key':'YQ='}",
                "{'key':'YQ==='}",
                "{'key':'Y'}",
                "{'key':'YQ==YQ=='}",
                "{'key':'Y Q'}",
                "{'key':'Y€'}",
                "{'key':null}",
                "{'key':'YQ==','key':'Yg=='}",
                "{'rangeEnd':'YQ==','other':[{'a':[1]}]}",
                "{'limit':1e3}",
                "{'limit':'1.0'}",
                "{'limit':1.5}",
                "{'limit':''}",
                "{'limit':'+7'}",
                "{'limit':-9223372036854775808}",
                "{'limit':9223372036854775808}",
                "{'ID':18446744073709551615}",
                "{'ID':'18446744073709551616'}",
                "{'ID':-1}",
                "{'keys_only':'true'}",
                "{'keys_only':'yes'}",
                "{'sort_order':'DESCEND'}",
                "{'sort_order':7}",
                "{'version':0}",
                "{'version':1,'lease':2}",
                "{'version':1,'lease':null}",
                "{'compare':[null]}",
                "{'compare':[{}],'compare':[{},{}]}",
                "{'success':[{'requestTxn':{'failure':[{}]}}]}"
            })
    void agreesWithProtobufsParser(String json) {
        for (Message prototype :
                List.of(
                        RangeRequest.getDefaultInstance(),
                        MemberRemoveRequest.getDefaultInstance(),
                        Compare.getDefaultInstance(),
                        TxnRequest.getDefaultInstance())) {
            Message.Builder expected = prototype.newBuilderForType();
            try {
                JsonFormat.parser()
                        .ignoringUnknownFields()
                        .merge(json.replace('\'', '"'), expected);
                assertThat(parse(json, prototype)).isEqualTo(expected.build());
            } catch (InvalidProtocolBufferException _) {
                assertThatThrownBy(() -> parse(json, prototype))
                        .hasMessageStartingWith("INVALID_ARGUMENT: field");
            }
        }
    }

    @Test
    void stopsAtTheLimitOnElementsButCountsNoUnknownOnes() {
        String many = "':[" + "{},".repeat(10) + "{}]}";
        TxnRequest empty = TxnRequest.getDefaultInstance();
        assertThatThrownBy(() -> parse("{'compare" + many, empty))
                .hasMessageEndingWith("too many operations in txn request");
        assertThat(parse("{'other" + many, empty)).isEqualTo(empty);
    }

    @Test
    void countsAnOperationAndItsRequestAsOneElement() {
        String puts = String.join(",", Collections.nCopies(10, "{'requestPut':{}}"));
        var txn = (TxnRequest) parse("{'success':[" + puts + "]}", TxnRequest.getDefaultInstance());
        assertThat(txn.getSuccessCount()).isEqualTo(10);
    }

    @Test
    void refusesAHugeNumberWithoutQuotingIt() {
        for (String number : List.of("1e999999999", "9".repeat(1_000_000))) {
            assertThatThrownBy(() ->
                            parse("{'limit':'" + number + "'}", RangeRequest.getDefaultInstance()))
                    .hasMessage("INVALID_ARGUMENT: field \"limit\" must be a number");
        }
    }
}
