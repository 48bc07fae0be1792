package io.mangonel.rights;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;

/** The stored form of {@link Rights}. */
public final class RightsCodec {
  private static final int VERSION = 1;

  private RightsCodec() {}

  public static Bytes encode(Rights rights) {
    return new RecordWriter()
        .number(VERSION)
        .list(rights.roles(), RecordWriter::text)
        .list(
            rights.grants(),
            (out, grant) ->
                write(write(out, grant.to()).text(grant.privilege().name()), grant.on())
                    .text(grant.column()))
        .list(
            rights.policies(),
            (out, policy) ->
                write(out, policy.view())
                    .text(policy.name())
                    .text(policy.column())
                    .text(policy.expression())
                    .list(policy.to(), RightsCodec::write)
                    .list(policy.except(), RightsCodec::write))
        .list(
            rights.quotas(),
            (out, quota) ->
                write(out, quota.of()).text(quota.resource().name()).number(quota.value()))
        .list(
            rights.secrets(),
            (out, secret) ->
                out.text(secret.name())
                    .text(secret.type())
                    .list(secret.scopes(), RecordWriter::text)
                    .text(secret.sealed()))
        .list(rights.recent(), RecordWriter::text)
        .toBytes();
  }

  public static Rights decode(Bytes bytes) {
    var in = new RecordReader(bytes);
    in.version("rights", VERSION);
    var rights =
        new Rights(
            in.list(RecordReader::text),
            in.list(_ ->
                new Grant(grantee(in), Privilege.valueOf(in.text()), securable(in), in.text())),
            in.list(_ ->
                new ViewPolicy(
                    securable(in),
                    in.text(),
                    in.text(),
                    in.text(),
                    in.list(RightsCodec::grantee),
                    in.list(RightsCodec::grantee))),
            in.list(_ -> new Quota(grantee(in), Quota.Resource.valueOf(in.text()), in.number())),
            in.list(_ ->
                new StoredSecret(in.text(), in.text(), in.list(RecordReader::text), in.text())),
            in.list(RecordReader::text));
    in.end();
    return rights;
  }

  private static RecordWriter write(RecordWriter out, Grantee grantee) {
    return out.text(grantee.kind().name()).text(grantee.name());
  }

  private static RecordWriter write(RecordWriter out, Securable object) {
    return out.text(object.kind().name()).list(object.parts(), RecordWriter::text);
  }

  private static Grantee grantee(RecordReader in) {
    return new Grantee(Grantee.Kind.valueOf(in.text()), in.text());
  }

  private static Securable securable(RecordReader in) {
    return new Securable(Securable.Kind.valueOf(in.text()), in.list(RecordReader::text));
  }
}
