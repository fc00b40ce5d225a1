#!/usr/bin/env python3
"""Downloads a SmolLM model (Apache-2.0) from Hugging Face, and converts it to GGUF.

    fetch_small_model.py FILE [135m|360m|1.7b|3b]

install_small_model.sh runs it with the environment that it creates. FILE exists only if it is
complete. The client of Hugging Face reads HF_ENDPOINT for a mirror, and the usual proxy variables.
"""

import json
import os
import pathlib
import sys
import tempfile

import gguf
import huggingface_hub

Q8_0 = gguf.GGMLQuantizationType.Q8_0
Q4_0 = gguf.GGMLQuantizationType.Q4_0
MODELS = {  # name, revision, type of the weights
    "135m": ("SmolLM2-135M-Instruct", "12fd25f77366fa6b3b4b768ec3050bf629380bac", Q8_0),
    "360m": ("SmolLM2-360M-Instruct", "a10cc1512eabd3dde888204e902eca88bddb4951", Q8_0),
    "1.7b": ("SmolLM2-1.7B-Instruct", "31b70e2e869a7173562077fd711b654946d38674", Q4_0),
    "3b": ("SmolLM3-3B", "fcdab600285a1a9288ed2b08a38e2499bb9cca79", Q4_0),
}
FILES = ["config.json", "tokenizer.json", "tokenizer_config.json"]
FAMILIES = {  # llama.cpp's name for the splitting of words, and further files
    "SmolLM2": ("smollm", ["model.safetensors"]),
    "SmolLM3": ("llama-bpe", ["chat_template.jinja", "model-00001-of-00002.safetensors",
                              "model-00002-of-00002.safetensors"]),
}
# On a processor, thoughts take minutes. "/think" in a system message turns them on.
NO_THINKING = "{%- set enable_thinking = false -%}"


def add_parameters(writer, config, name, weights):
    writer.add_name(name)
    writer.add_license("apache-2.0")
    writer.add_file_type(gguf.LlamaFileType[f"MOSTLY_{weights.name}"])
    writer.add_quantization_version(gguf.GGML_QUANT_VERSION)
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_head_count(config["num_attention_heads"])
    writer.add_head_count_kv(config["num_key_value_heads"])
    writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
    writer.add_rope_dimension_count(config["hidden_size"] // config["num_attention_heads"])
    writer.add_rope_freq_base(config["rope_theta"])
    writer.add_vocab_size(config["vocab_size"])


def add_tokenizer(writer, source, splitting):
    tokenizer = json.loads((source / "tokenizer.json").read_text(encoding="utf-8"))
    ids = tokenizer["model"]["vocab"]
    ids.update({token["content"]: token["id"] for token in tokenizer["added_tokens"]})
    types = {token["content"]: gguf.TokenType["CONTROL" if token["special"] else "USER_DEFINED"]
             for token in tokenizer["added_tokens"]}
    tokens = sorted(ids, key=ids.get)
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre(splitting)
    writer.add_token_list(tokens)
    writer.add_token_types([types.get(token, gguf.TokenType.NORMAL) for token in tokens])
    writer.add_add_space_prefix(False)
    writer.add_add_bos_token(False)
    vocabulary = gguf.SpecialVocab(source, load_merges=True)
    vocabulary.chat_template = NO_THINKING + vocabulary.chat_template
    vocabulary.add_to_gguf(writer, quiet=True)


def read_tensors(source):
    files = map(gguf.utility.SafetensorsLocal, sorted(source.glob("*.safetensors")))
    for name, tensor in (item for file in files for item in file.tensors.items()):
        values = gguf.dequantize(tensor.mmap_bytes(), gguf.GGMLQuantizationType[tensor.dtype])
        yield name, values.reshape(tensor.shape)


def add_tensors(writer, tensors, config, weights):
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    heads = {"q_proj": config["num_attention_heads"], "k_proj": config["num_key_value_heads"]}
    for name, values in tensors:
        if count := heads.get(name.split(".")[-2]):
            # llama.cpp rotates neighbouring values of a head; the source rotates its two halves.
            halves = values.reshape(count, 2, -1, values.shape[1])
            values = halves.swapaxes(1, 2).reshape(values.shape)
        target = names.get_name(name, try_suffixes=(".weight",))
        if values.ndim == 1:
            writer.add_tensor(target, values)
        else:
            writer.add_tensor(target, gguf.quantize(values, weights), raw_dtype=weights)


def convert(source, target, name, weights, splitting):
    config = json.loads((source / "config.json").read_text(encoding="utf-8"))
    writer = gguf.GGUFWriter(target, config["model_type"])
    add_parameters(writer, config, name, weights)
    add_tokenizer(writer, source, splitting)
    add_tensors(writer, read_tensors(source), config, weights)
    write(writer)


def write(writer):
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()


def download(folder, repository, revision, files):
    try:
        for name in files:
            huggingface_hub.hf_hub_download(repository, name, revision=revision, local_dir=folder)
    except Exception as error:  # of the network, the hub or the disk
        sys.exit(f"{repository}: {error.__cause__ or error}")


def main():
    target = pathlib.Path(sys.argv[1])
    name, revision, weights = MODELS[sys.argv[2] if sys.argv[2:] else "135m"]
    splitting, files = FAMILIES[name.partition("-")[0]]
    with tempfile.TemporaryDirectory(dir=target.parent, prefix="download-") as folder:
        download(folder, f"HuggingFaceTB/{name}", revision, FILES + files)
        part = pathlib.Path(folder) / "model.gguf"
        convert(pathlib.Path(folder), part, name, weights, splitting)
        os.replace(part, target)


if __name__ == "__main__":
    main()
